// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.config;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSObject;
import com.nimbusds.jose.Payload;
import com.nimbusds.jose.crypto.factories.DefaultJWSSignerFactory;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.RSAKey;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import io.rtmlocks.auth.FakeProvider;
import io.rtmlocks.auth.KeyPairs;
import io.rtmlocks.auth.Rights;
import io.rtmlocks.auth.TokenBuilder;
import io.rtmlocks.auth.TokenKey;
import io.rtmlocks.auth.TokenVerifier;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.interfaces.RSAPublicKey;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.yaml.snakeyaml.Yaml;

/** The settings for identity providers, with tokens and keys that another library has made, and the claims that the providers send. */
class IdentityProvidersTest {
    private static final KeyPair PAIR = KeyPairs.of("RS256");
    private static final JWK KEY = new RSAKey.Builder((RSAPublicKey) PAIR.getPublic())
            .privateKey(PAIR.getPrivate())
            .keyID("k")
            .build();
    private static final String AT_URL = "keysUrl=provider";
    private static final long NOW = 1_800_000_000;

    /** Only validated: nothing is fetched. */
    private static final String WITH_URL =
            "mode=jwt algorithms=RS256 keysUrl=https://login.example.com/a@b?c=d issuer=us defaultAllow=none ";

    /** What each provider puts into the token of a user of the page. */
    private static final Map<String, String> USUAL_CLAIMS = Map.of(
            "auth0",
            "'iss':'https://DOMAIN/','sub':'bob','aud':['API_ID','https://DOMAIN/userinfo'],'azp':'CLIENT_ID','scope':'openid'",
            "keycloak",
            "'iss':'https://HOST/realms/REALM','sub':'bob','aud':['API_ID','account'],'azp':'CLIENT_ID','typ':'Bearer'",
            "entra",
            "'iss':'https://login.microsoftonline.com/TENANT/v2.0','tid':'TENANT','sub':'x','oid':'bob',"
                    + "'aud':'API_ID','azp':'CLIENT_ID','scp':'Files.Read SCOPE','ver':'2.0'",
            "cognito",
            "'iss':'https://cognito-idp.REGION.amazonaws.com/POOL','sub':'bob','client_id':'CLIENT_ID',"
                    + "'token_use':'access'",
            "cognito-updated-issuer",
            "'iss':'https://issuer-cognito-idp.REGION.amazonaws.com/POOL','sub':'bob','client_id':'CLIENT_ID',"
                    + "'token_use':'access'",
            "firebase",
            "'iss':'https://securetoken.google.com/PROJECT','aud':'PROJECT','sub':'bob',"
                    + "'firebase':{'sign_in_provider':'google.com'}",
            "supabase",
            "'iss':'https://PROJECT.supabase.co/auth/v1','aud':'authenticated','sub':'bob','is_anonymous':false");

    @AutoClose
    private static final FakeProvider PROVIDER = startProvider();

    @TempDir
    private Path directory;

    private static FakeProvider startProvider() {
        try {
            return new FakeProvider();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @ParameterizedTest(name = "{0}: {1}")
    @CsvSource(delimiter = ';', quoteCharacter = '`', textBlock = """
            auth0; another app; 'azp':'other'; azp is "other"
            auth0; another app, in the profile of RFC 9068; 'azp':null,'client_id':'other'; client_id is "other"
            auth0; an ID token; 'aud':'CLIENT_ID'; (aud)
            keycloak; an ID token with the audience; 'typ':'ID','aud':['CLIENT_ID','API_ID']; typ is "ID"
            keycloak; another API; 'aud':'billing'; (aud)
            keycloak; another app; 'azp':'other'; azp is "other"
            keycloak; a logout token; 'events':{'http://schemas.openid.net/event/backchannel-logout':{}}; logout
            entra; an app without roles; 'scp':null,'azp':'other'; neither a scope nor a role
            entra; an app with a role; 'scp':null,'roles':['Read']; scp is absent
            entra; another app of the user; 'azp':'other'; azp is "other"
            entra; another scope; 'scp':'SCOPE.Other'; scp is
            entra; an ID token; 'scp':null,'azp':null; scp is absent
            entra; another tenant; 'iss':'https://login.microsoftonline.com/OTHER/v2.0'; (iss)
            cognito; an ID token; 'token_use':'id','aud':'CLIENT_ID'; token_use is "id"
            cognito; another app; 'client_id':'other'; (client_id)
            cognito-updated-issuer; another pool; 'iss':'https://issuer-cognito-idp.REGION.amazonaws.com/OTHER'; (iss)
            firebase; another project; 'aud':'other'; (aud)
            firebase; an anonymous user; 'firebase':{'sign_in_provider':'anonymous'}; is "anonymous"
            supabase; an anonymous user; 'is_anonymous':true; is_anonymous is true
            supabase; another app; 'client_id':'other'; client_id is "other"
            """)
    void shippedSettings_admitTheUser_butNot(String provider, String what, String changes, String reason)
            throws Exception {
        TokenVerifier verifier = verifier(shippedSettings(provider), keySet(KEY, null));
        JsonObject usual = json(USUAL_CLAIMS.get(provider));
        String other = sign(KEY, "RS256", usual.copy().mergeIn(json(changes)));

        assertThat(verifier.verify(sign(KEY, "RS256", usual), NOW * 1_000).userId())
                .isEqualTo("bob");
        assertThatThrownBy(() -> verifier.verify(other, NOW * 1_000)).hasMessageContaining(reason);
    }

    @ParameterizedTest
    @CsvSource({
        "https://login.microsoftonline.com/{tenantid}/v2.0, https://login.microsoftonline.com/T/v2.0, true",
        "https://login.microsoftonline.com/{tenantid}/v2.0, https://sts.windows.net/T/, true",
        "https://login.microsoftonline.com/{tenantid}/v2.0, https://login.microsoftonline.com/OTHER/v2.0, false",
        "https://login.microsoftonline.com/T/v2.0, https://login.microsoftonline.com/T/v2.0, true",
        "https://login.microsoftonline.com/PERSONAL/v2.0, https://login.microsoftonline.com/T/v2.0, false"
    })
    void key_countsOnlyForItsIssuer(String ofKey, String ofToken, boolean counts) throws Exception {
        TokenVerifier verifier = verifier(settings(WITH_URL + "issuer=" + ofToken), keySet(KEY, ofKey));
        String token = sign(KEY, "RS256", json("'sub':'bob','tid':'T'").put("iss", ofToken));

        assertThat(String.valueOf(catchThrowable(() -> verifier.verify(token, NOW * 1_000))))
                .contains(counts ? "null" : "does not count for its issuer");
    }

    @ParameterizedTest
    @ValueSource(strings = {"RS256", "RS384", "RS512", "PS256", "PS384", "PS512", "ES256", "ES384", "ES512"})
    void everyAlgorithm_verifiesTheTokensOfAnotherLibrary(String algorithm) throws Exception {
        JWK key = algorithm.startsWith("ES")
                ? new ECKeyGenerator(Curve.forJWSAlgorithm(JWSAlgorithm.parse(algorithm))
                                .iterator()
                                .next())
                        .keyID("k")
                        .generate()
                : KEY;
        TokenVerifier verifier = verifier(settings(WITH_URL + "algorithms=" + algorithm), keySet(key, null));
        String[] bob = sign(key, algorithm, json("'iss':'us','sub':'bob'")).split("[.]", -1);
        String[] eve = sign(key, algorithm, json("'iss':'us','sub':'eve'")).split("[.]", -1);

        assertThat(verifier.verify(String.join(".", bob), NOW * 1_000).algorithm())
                .hasToString(algorithm);
        assertThatThrownBy(() -> verifier.verify(String.join(".", eve[0], bob[1], eve[2]), NOW * 1_000))
                .hasMessageContaining("signature");
    }

    @Test
    void keyThatNamesItsAlgorithm_countsForNoOther() throws Exception {
        JWK named =
                new RSAKey.Builder(KEY.toRSAKey()).algorithm(JWSAlgorithm.PS256).build();
        TokenVerifier verifier = verifier(settings(WITH_URL + "algorithms=RS256,PS256"), keySet(named, null));
        String other = sign(KEY, "RS256", json("'iss':'us','sub':'bob'"));

        verifier.verify(sign(KEY, "PS256", json("'iss':'us','sub':'bob'")), NOW * 1_000);
        assertThatThrownBy(() -> verifier.verify(other, NOW * 1_000)).hasMessageContaining("(kid)");
    }

    @Test
    void tokenOfTheBackend_needsNoneOfTheProvidersClaims() {
        String secret = "s".repeat(32);
        String own = " hmacSecret=" + secret + " userClaim=email requiredClaims=azp=web";
        String token = new TokenBuilder("x", Instant.ofEpochSecond(NOW))
                .issuer("us")
                .claim("email", "shop")
                .sign(TokenKey.ofSecret(secret));

        assertThat(verifier(settings(WITH_URL + "algorithms=RS256,HS256" + own), keySet(KEY, null))
                        .verify(token, NOW * 1_000)
                        .userId())
                .isEqualTo("shop");
        assertThatThrownBy(() -> verifier(settings("mode=jwt" + own), "").verify(token, NOW * 1_000))
                .as("without a provider")
                .hasMessageContaining("azp is absent");
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = ';', quoteCharacter = '`', textBlock = """
            Auth0; issuer=https://t/ audience=locks; 'iss':'https://t/','aud':['locks','https://t/userinfo'],'sub':'auth0|7'; auth0|7
            a claim with a namespace; userClaim=https://a.b/id; 'sub':'x','https://a.b/id':'bob'; bob
            Keycloak; audience=app audienceClaim=azp; 'aud':'account','azp':'app','sub':'f:1:bob'; f:1:bob
            Cognito; audience=web,mobile audienceClaim=client_id; 'client_id':'mobile','sub':'bob'; bob
            Entra; issuer=https://t1/v2.0,https://t2/v2.0 userClaim=oid; 'iss':'https://t2/v2.0','sub':'x','oid':'bob'; bob
            an audience with a comma; audience=CN=a,O=b; 'aud':'CN=a,O=b','sub':'bob'; bob
            a numeric id; userClaim=user_id; 'user_id':12345678901; 12345678901
            a verified address; userClaim=email; 'email':'b@c','email_verified':true; b@c
            an own address; userClaim=email; 'email':'b@c'; b@c
            a trusted address; keysUrl=provider issuer=a userClaim=email trustUserClaim=true; 'iss':'a','email':'b@c'; b@c
            the first issuer; keysUrl=provider issuer=a,b; 'iss':'a','sub':'bob'; bob
            another issuer; keysUrl=provider issuer=a,b; 'iss':'b','sub':'bob'; b#bob
            issuers that share users; keysUrl=provider issuer=a,b trustUserClaim=true; 'iss':'b','sub':'bob'; bob
            another tenant; keysUrl=provider issuer=a,b userClaim=oid; 'iss':'b','oid':'bob'; bob
            an Entra app with rights; keysUrl=provider issuer=a; 'iss':'a','sub':'shop','tid':'t','azp':'x','allow':[]; shop
            a role; requiredClaims=https://a.b/access.roles=editor; 'sub':'bob','https://a.b/access':{'roles':['x','editor']}; bob
            the longest life; tokenLifeMaxSeconds=10m; 'sub':'bob','iat':1800000000; bob
            """)
    void token_isAccepted(String what, String settings, String claims, String user) throws Exception {
        assertThat(verify(settings, claims).userId()).isEqualTo(user);
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', quoteCharacter = '`', textBlock = """
            issuer=https://t; 'iss':'https://t/','sub':'bob'; (iss): it names "https://t/"
            audience=app; 'client_id':'app','sub':'bob'; (aud): it names none
            audience=app audienceClaim=azp; 'aud':'app','azp':'other','sub':'bob'; (azp): it names "other"
            audienceClaim=azp; 'azp':'other','sub':'bob'; (azp)
            audience=a,; 'aud':'','sub':'bob'; (aud)
            userClaim=oid; 'sub':'bob'; has no user (oid)
            userClaim=user_id; 'user_id':1.5; not a string (user_id)
            userClaim=email; 'email':'b@c','email_verified':false; not verified
            userClaim=email; 'email':'b@c','email_verified':'false'; not verified
            keysUrl=provider issuer=a userClaim=email; 'iss':'a','email':'b@c'; (email_verified)
            keysUrl=provider issuer=a audience=app audienceClaim=azp; 'iss':'a','sub':'bob','azp':'app','typ':'ID'; an ID token
            requiredClaims=name=Bob; 'sub':'bob','name':'Not Bob'; name is "Not Bob"
            tokenLifeMaxSeconds=9m; 'sub':'bob'; valid for 600 s (exp), but auth.tokenLifeMaxSeconds is 540
            tokenLifeMaxSeconds=9m; 'sub':'bob','iat':1800000500; valid for 600 s
            tokenLifeMaxSeconds=10m; 'sub':'bob','iat':1799999000; valid for 1600 s
            """)
    void token_isRefused(String settings, String claims, String reason) {
        assertThatThrownBy(() -> verify(settings, claims)).hasMessageContaining(reason);
    }

    @Test
    void defaultRights_applyOnlyWithoutAllow() throws Exception {
        String settings = "defaultAllow=docs=get,acquire,hall/s*=release";
        Rights configured = Rights.of(List.of("docs=get,acquire", "hall/s*=release"));

        assertThat(verify(settings, "'sub':'bob'").rights()).isEqualTo(configured);
        assertThat(verify(settings, "'sub':'bob','atMost':['a=1']").rights())
                .isEqualTo(configured.atMost(List.of("a=1")));
        assertThat(verify(settings, "'sub':'bob','allow':[]").rights()).isEqualTo(Rights.NONE);
        assertThat(verify("defaultAllow=NONE", "'sub':'bob'").rights()).isEqualTo(Rights.NONE);
        assertThat(verify("defaultAllow=", "'sub':'bob'").rights()).isEqualTo(Rights.NONE);
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
            defaultAllow=; auth.defaultAllow; must be set with auth.keysUrl
            defaultAllow=docs=fly; auth.defaultAllow; is not a known right
            defaultAllow=none,docs=get,fly; auth.defaultAllow; is not PATTERN=OPS
            issuer=; auth.issuer; must be set with auth.keysUrl
            mode=none; auth.mode; must be jwt
            algorithms=HS256; auth.algorithms; add the algorithm
            hmacSecret=change-me; auth.hmacSecret; must be empty or have at least 32 bytes
            keysUrl=http://login.example.com/keys; auth.keysUrl; use https
            keysUrl=http://localhost.example.com/keys; auth.keysUrl; use https
            keysUrl=login.example.com/keys; auth.keysUrl; must be a URL
            keysUrl=file:///keys; auth.keysUrl; must be a URL
            keysUrl=http://localhost@login.example.com/keys; auth.keysUrl; must be a URL
            userClaim=; auth.userClaim; the name of a claim
            """)
    void unsafeOrInvalidSetting_isTheOnlyProblem(String setting, String path, String problem) {
        assertThatThrownBy(() -> Config.of(settings(WITH_URL + setting)))
                .hasMessageStartingWith(path + " (")
                .hasMessageContaining(problem)
                .hasMessageNotContaining("\n");
    }

    @Test
    void plainHttp_needsLoopbackOrTheInsecureSetting() {
        assertThat(Config.of(settings(WITH_URL + "keysUrl=http://[::1]:81/keys"))
                        .auth()
                        .keysUrl())
                .startsWith("http://");
        Map<String, String> settings = settings(WITH_URL + "keysUrl=http://login.example.com/keys");
        settings.put("insecure.keysOverHttp", "true");
        assertThat(Config.of(settings).auth().keysUrl()).startsWith("http://");
    }

    /** With the keys in a file, unless the settings say {@value #AT_URL}. */
    private TokenVerifier.VerifiedToken verify(String settings, String claims) throws Exception {
        Map<String, String> all = settings("mode=jwt algorithms=RS256 " + settings);
        if (settings.contains(AT_URL)) {
            all.putIfAbsent("auth.defaultAllow", "none");
        } else {
            all.put(
                    "auth.keysFile",
                    Files.writeString(directory.resolve("keys"), keySet(KEY, null))
                            .toString());
        }
        return verifier(all, keySet(KEY, null)).verify(sign(KEY, "RS256", json(claims)), NOW * 1_000);
    }

    /** A fetch can time out on a busy machine. */
    private static TokenVerifier verifier(Map<String, String> settings, String keySet) {
        PROVIDER.respond(200, keySet);
        settings.replace("auth.keysUrl", PROVIDER.url().toString());
        LoginKeys keys = new LoginKeys(Config.of(settings));
        return await().pollDelay(Duration.ZERO).ignoreExceptions().until(keys::tokenVerifier, Objects::nonNull);
    }

    /** The settings in a provider's file in {@code conf/identity-providers}. */
    private static Map<String, String> shippedSettings(String provider) throws IOException {
        String file = Files.readString(Path.of("conf/identity-providers", provider + ".yaml"));
        Map<String, Map<String, Object>> sections = new Yaml().load(file);
        Map<String, String> settings = new HashMap<>();
        Objects.requireNonNull(sections.get("auth"))
                .forEach((name, value) -> settings.put(
                        "auth." + name,
                        value instanceof List<?> list
                                ? list.stream().map(String::valueOf).collect(joining(","))
                                : (String) value));
        return settings;
    }

    private static String keySet(JWK key, @Nullable String issuer) {
        return KeyPairs.keySet(new JsonObject(key.toPublicJWK().toJSONString()).put("issuer", issuer));
    }

    private static JsonObject json(String claims) {
        return new JsonObject('{' + claims.replace('\'', '"') + '}');
    }

    /** Leaves out the claims that are null. */
    private static String sign(JWK key, String algorithm, JsonObject claims) throws JOSEException {
        claims.put("exp", NOW + 600).getMap().values().removeIf(Objects::isNull);
        JWSObject token = new JWSObject(
                new JWSHeader.Builder(JWSAlgorithm.parse(algorithm)).keyID("k").build(), new Payload(claims.encode()));
        token.sign(new DefaultJWSSignerFactory().createJWSSigner(key, JWSAlgorithm.parse(algorithm)));
        return token.serialize();
    }

    private static Map<String, String> settings(String text) {
        Map<String, String> settings = new HashMap<>();
        for (String each : text.split(" ", -1)) {
            settings.put("auth." + each.substring(0, each.indexOf('=')), each.substring(each.indexOf('=') + 1));
        }
        return settings;
    }
}
