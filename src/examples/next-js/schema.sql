create table if not exists request (
  id text primary key,
  fields jsonb not null default '{"reply": "", "status": "open"}',
  version integer not null default 1,
  fencing_token bigint not null default 0,
  save_id text
);
insert into request (id) values ('1'), ('2'), ('3') on conflict do nothing;
