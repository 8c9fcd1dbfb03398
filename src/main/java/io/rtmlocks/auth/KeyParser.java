// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.auth;

import io.vertx.core.json.DecodeException;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.Key;
import java.security.KeyFactory;
import java.security.spec.ECPoint;
import java.security.spec.ECPublicKeySpec;
import java.security.spec.KeySpec;
import java.security.spec.PKCS8EncodedKeySpec;
import java.security.spec.RSAPublicKeySpec;
import java.security.spec.X509EncodedKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Parses keys in PEM (RFC 7468) and JSON Web Key Sets (RFC 7517). Every method throws an {@link IllegalArgumentException} with the reason
 * if the text is invalid.
 */
final class KeyParser {
    private static final Pattern PEM_BLOCK = Pattern.compile("-----BEGIN ([A-Z0-9 ]+)-----([^-]*)-----END \\1-----");
    private static final List<String> KEY_TYPES = List.of("RSA", "EC");
    private static final String PUBLIC = "PUBLIC KEY";
    private static final String PRIVATE = "PRIVATE KEY";

    private KeyParser() {}

    /**
     * @param keys one or more
     * @param problems of the keys in a set that cannot be read
     */
    record ParsedKeys(List<TokenKey> keys, List<String> problems) {}

    /** Parses public keys. Refuses a text with a private key, because only the signer of tokens should have it. */
    static ParsedKeys publicKeys(String text) {
        List<String> problems = new ArrayList<>();
        List<TokenKey> keys =
                text.stripLeading().startsWith("{") ? parseKeySet(text, problems) : parsePem(text, PUBLIC);
        if (keys.isEmpty()) {
            throw new IllegalArgumentException(
                    problems.isEmpty() ? "the file contains no public key for RS256 or ES256" : problems.get(0));
        }
        return new ParsedKeys(keys, problems);
    }

    /** Parses the private keys that sign tickets, in PEM. */
    static ParsedKeys ticketKeys(String text) {
        List<TokenKey> keys = parsePem(text, PRIVATE);
        if (keys.isEmpty() || keys.stream().anyMatch(key -> key.algorithm() != TokenAlgorithm.ES256)) {
            throw new IllegalArgumentException("the file must contain only P-256 private keys; generate one with: "
                    + "openssl genpkey -algorithm EC -pkeyopt ec_paramgen_curve:P-256");
        }
        return new ParsedKeys(keys, List.of());
    }

    /** Parses a PEM text with exactly one private key. */
    static TokenKey privateKey(String text) {
        List<TokenKey> keys = parsePem(text, PRIVATE);
        if (keys.size() != 1) {
            throw new IllegalArgumentException(
                    "the file must contain exactly one private key, with the line -----BEGIN PRIVATE KEY-----");
        }
        return keys.get(0);
    }

    private static List<TokenKey> parsePem(String text, String expectedType) {
        List<TokenKey> keys = new ArrayList<>();
        for (Matcher block = PEM_BLOCK.matcher(text); block.find(); ) {
            if (!block.group(1).equals(expectedType)) {
                throw new IllegalArgumentException("the file contains a " + block.group(1) + ", but a " + expectedType
                        + " is needed: convert it with openssl pkey");
            }
            byte[] bytes = Base64.getMimeDecoder().decode(block.group(2));
            keys.add(TokenKey.of(null, decode(bytes, expectedType.equals(PUBLIC))));
        }
        return keys;
    }

    private static Key decode(byte[] bytes, boolean isPublic) {
        for (String keyType : KEY_TYPES) {
            try {
                KeyFactory factory = KeyFactory.getInstance(keyType);
                return isPublic
                        ? factory.generatePublic(new X509EncodedKeySpec(bytes))
                        : factory.generatePrivate(new PKCS8EncodedKeySpec(bytes));
            } catch (GeneralSecurityException e) {
                // try the next type
            }
        }
        throw new IllegalArgumentException(
                isPublic
                        ? "the file contains a public key that is neither RSA nor EC"
                        : "the private key is neither RSA nor EC");
    }

    /** Ignores keys for other algorithms and for encryption, as RFC 7517 requires. */
    private static List<TokenKey> parseKeySet(String text, List<String> problems) {
        List<TokenKey> keys = new ArrayList<>();
        for (JsonObject jwk : entries(text)) {
            if (jwk.containsKey("d")) {
                throw new IllegalArgumentException(
                        "the file contains a private key: remove it, and keep it only where tokens are signed");
            }
            try {
                KeySpec spec = isUsable(jwk) ? keySpec(jwk) : null;
                if (spec != null) {
                    Key key = KeyFactory.getInstance(jwk.getString("kty")).generatePublic(spec);
                    keys.add(TokenKey.of(jwk.getString("kid"), key));
                }
            } catch (ClassCastException | GeneralSecurityException | IllegalArgumentException e) {
                problems.add("the key with kid " + jwk.getValue("kid") + " cannot be read: " + e.getMessage());
            }
        }
        return keys;
    }

    private static List<JsonObject> entries(String text) {
        try {
            return new JsonObject(text)
                    .getJsonArray("keys", new JsonArray()).stream()
                            .map(JsonObject.class::cast)
                            .toList();
        } catch (DecodeException | ClassCastException e) {
            throw new IllegalArgumentException("the file is not a valid JSON Web Key Set: " + e.getMessage(), e);
        }
    }

    private static boolean isUsable(JsonObject jwk) {
        String algorithm = jwk.getString("alg");
        return "sig".equals(jwk.getString("use", "sig"))
                && (algorithm == null || TokenAlgorithm.ofName(algorithm).isPresent());
    }

    private static @Nullable KeySpec keySpec(JsonObject jwk) {
        if ("RSA".equals(jwk.getString("kty"))) {
            return new RSAPublicKeySpec(number(jwk, "n"), number(jwk, "e"));
        }
        if ("EC".equals(jwk.getString("kty")) && "P-256".equals(jwk.getString("crv"))) {
            return new ECPublicKeySpec(new ECPoint(number(jwk, "x"), number(jwk, "y")), TokenKey.P_256);
        }
        return null;
    }

    private static BigInteger number(JsonObject jwk, String name) {
        try {
            return new BigInteger(1, Base64.getUrlDecoder().decode(jwk.getString(name, "")));
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("the " + name + " of a key is not base64url", e);
        }
    }
}
