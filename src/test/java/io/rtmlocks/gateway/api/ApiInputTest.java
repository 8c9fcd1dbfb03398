// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.gateway.api.ApiClient.Answer;
import io.rtmlocks.harness.RunningNode;
import io.rtmlocks.node.admin.AdminClient;
import io.vertx.core.json.JsonObject;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Bodies as other languages write them, and the agreement of the OpenAPI description with the service. Apostrophes stand for quotes. */
class ApiInputTest {

    @AutoClose
    private static final RunningNode NODE = RunningNode.withoutRateLimits();

    private static final ApiClient BACKEND = new ApiClient(NODE.port(), null);

    private static final Map<String, String> OPERATIONS = Map.of(
            "LeaseRequest", "POST leases",
            "LockSettings", "PUT locks/a",
            "Write", "PATCH storage",
            "Removal", "POST storage/remove");

    private static Answer send(String method, String path, String body) {
        return BACKEND.startUnchecked(method, "channels/" + path, body.replace('\'', '"'))
                .join();
    }

    @Test
    void bodyOfAnotherLanguage_meansWhatItSays() {
        String terms =
                "\uFEFF{'lockNames':[12],'lockName':null,'seconds':900.0,'for':7,'ref':42,'create':true,'takeOver':[]}";
        JsonObject lease = send("POST", "other/leases", terms).expect(201).json();
        assertThat(lease.getMap()).containsEntry("owner", "7").containsEntry("ref", "42");
        assertThat(lease.getJsonArray("locks").getJsonObject(0).getString("lockName"))
                .isEqualTo("12");

        send("POST", "other/leases/" + lease.getString("id") + "/commit", "[]").expect(200);
        send("PUT", "other/locks/a", "null").expect(200);
        assertThat(send("POST", "other/leases", "{'lockName':'a','seconds':1,'ref':[42]}")
                        .expect(400)
                        .json()
                        .getString("detail"))
                .isEqualTo("'ref' must be a string, but is a list");
    }

    @Test
    void halfAnEmoji_leavesThroughNoPort() throws Exception {
        send("PUT", "cut/locks/a", "").expect(200);
        send("POST", "cut/leases", "{'lockName':'a','seconds':900,'create':true,'note':'cut \\ud83c'}")
                .expect(201);
        assertThat(BACKEND.get("channels/cut/locks/a").json().getString("note")).isEqualTo("cut \ufffd");

        String admin = "http://127.0.0.1:" + NODE.node().managementPort() + "/admin/api/v1/";
        HttpClient http =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
        HttpRequest revocation = HttpRequest.newBuilder(URI.create(admin + "locks/MESSAGE/cut/a/revoke"))
                .header("Content-Type", "application/json")
                .POST(BodyPublishers.ofString("{\"reason\":\"stored \\ud83c\"}"))
                .build();
        assertThat(http.send(revocation, BodyHandlers.ofString()).statusCode()).isEqualTo(200);
        assertThat(new AdminClient(NODE.node().managementPort())
                        .get("locks/MESSAGE/cut/a")
                        .encode())
                .contains("stored \ufffd");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            LeaseRequest | true  | 'seconds':9, 'lockName':'a', 'note':'200 EMOJI'
            LeaseRequest | false | 'seconds':9, 'lockName':'a', 'note':'200 EMOJI!'
            LeaseRequest | true  | 'seconds':9, 'lockName':'256 LETTERS'
            LeaseRequest | false | 'seconds':9, 'lockName':'256 LETTERS!'
            LeaseRequest | false | 'seconds':9, 'lockName':''
            LeaseRequest | false | 'seconds':9, 'lockName':'a\\tb'
            LeaseRequest | false | 'seconds':9, 'lockNames':['a','a']
            LeaseRequest | false | 'seconds':9, 'lockName':'a', 'maxHolders':1000001
            LeaseRequest | true  | 'seconds':9, 'lockNames':['a'], 'takeOver':{'noticeSeconds':0}, 'mode':'exclusive'
            LeaseRequest | true  | 'seconds':9, 'lockNames':['a','b'], 'for':'ann', 'takeOver':{'own':true}
            LeaseRequest | true  | 'seconds':9, 'lockName':'a', 'takeOver':{'noticeSeconds':1}, 'waitMs':1001
            LockSettings | true  | 'maxHoldSeconds':31536000
            LockSettings | false | 'maxHoldSeconds':31536001
            Write        | false | 'majorRevision':0
            Write        | false | 'data':[{'key':'k'}]
            Write        | false | 'data':[{'key':'é','value':''}]
            Write        | true  | 'data':[{'key':'k','value':''}], 'lockName':'a', 'fencingToken':1
            Write        | false | 'data':[{'key':'k','value':''}], 'lockName':'a', 'fencingToken':0
            Removal      | true  | 'data':[{'key':'k'}], 'ticket':'t'
            """)
    void description_allowsABodyExactlyIfTheServiceDoes(String schema, boolean isValid, String fields) {
        String body = '{' + fields.replace("200 EMOJI", "🎉".repeat(200)).replace("256 LETTERS", "x".repeat(256)) + '}';
        String[] operation = OPERATIONS.get(schema).split(" ", -1);

        assertThat(send(operation[0], schema + '/' + operation[1], body).status() != 400)
                .as("the service")
                .isEqualTo(isValid);
        assertThat(ApiDescription.allows(schema, body.replace('\'', '"')))
                .as("the description")
                .isEqualTo(isValid);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            LeaseRequest | 'seconds':9, 'lockName':'a', 'for':'_admin'
            LeaseRequest | 'seconds':9
            LeaseRequest | 'seconds':9, 'lockName':'a', 'lockNames':['b']
            LeaseRequest | 'seconds':9, 'lockNames':['a','b'], 'takeOver':{}
            LeaseRequest | 'seconds':9, 'lockName':'a', 'takeOver':{}, 'mode':'shared'
            LeaseRequest | 'seconds':9, 'lockName':'a', 'takeOver':{'noticeSeconds':1}
            Write        | 'data':[{'key':'k','value':''}], 'lockName':'a'
            Write        | 'data':[{'key':'k','value':''}], 'fencingToken':1
            Write        | 'data':[{'key':'k','value':''}], 'lockName':'a', 'fencingToken':1, 'ticket':'t'
            Removal      | 'lockName':'a'
            """)
    void ruleThatTheDescriptionStatesInWords_isEnforced(String schema, String fields) {
        String[] operation = OPERATIONS.get(schema).split(" ", -1);

        send(operation[0], schema + '/' + operation[1], '{' + fields + '}').expect(400);
    }

    @Test
    void emptyList_countsAsUnset_unlessThatWouldClearTheStorage() {
        String lease = send("POST", "empty/leases", "{'lockName':'a','lockNames':[],'seconds':900,'create':true}")
                .expect(201)
                .json()
                .getString("id");

        send("POST", "empty/leases/" + lease + "/commit", "{'storage':[]}").expect(200);
        send("POST", "empty/leases", "{'lockNames':[],'seconds':900}").expect(400);
        send("POST", "empty/storage/remove", "{'data':[]}").expect(400);
    }

    @ParameterizedTest
    @CsvSource({"/a/b/, /a/b", "//evil.example.com, ''", "https://evil.example.com, ''", "/\\evil, ''"})
    void prefixOfAProxy_isPartOfTheLocation_ifItIsAPath(String header, String prefix) {
        JsonObject terms = JsonObject.of("lockName", header, "seconds", 1, "create", true);

        assertThat(BACKEND.withHeader("X-Forwarded-Prefix", header)
                        .post("channels/prefix/leases", terms)
                        .header("Location"))
                .startsWith(prefix + "/v1/channels/prefix/leases/");
    }
}
