create table if not exists document (
  id text primary key,
  body text not null default '',
  version integer not null default 1,
  fencing_token bigint not null default 0,
  save_id text
);
insert into document (id) values ('budget'), ('minutes'), ('roadmap') on conflict do nothing;
