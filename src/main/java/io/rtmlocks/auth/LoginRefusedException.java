// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.auth;

import io.rtmlocks.wire.ErrorCode;
import org.jspecify.annotations.Nullable;

/** A login or a ticket was refused. The message is the reason for the user, and contains no secret. */
public final class LoginRefusedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final ErrorCode code;
    private final @Nullable String missingKeyId;

    public LoginRefusedException(ErrorCode code, String reason) {
        this(code, reason, null);
    }

    /** Has no stack trace, because clients can cause refusals at any rate. */
    LoginRefusedException(ErrorCode code, String reason, @Nullable String missingKeyId) {
        super(reason, null, false, false);
        this.code = code;
        this.missingKeyId = missingKeyId;
    }

    static LoginRefusedException invalid(String reason) {
        return new LoginRefusedException(ErrorCode.TOKEN_INVALID, reason);
    }

    /** The token's {@code kid}, or empty if it has none, when a public key that this server lacks may have signed it; otherwise null. */
    @Nullable
    String missingKeyId() {
        return missingKeyId;
    }

    /**
     * For a login {@link ErrorCode#TOKEN_INVALID} or {@link ErrorCode#TOKEN_EXPIRED}, or {@link ErrorCode#UNAVAILABLE} if the same token
     * may be accepted later.
     */
    public ErrorCode code() {
        return code;
    }

    public String reason() {
        return String.valueOf(getMessage());
    }

    /** The failure of an authentication as a refusal. Any other failure is unexpected, and is thrown. */
    public static LoginRefusedException expect(Throwable failure) {
        if (failure instanceof LoginRefusedException refusal) {
            return refusal;
        }
        throw new IllegalStateException("the authentication has failed", failure);
    }
}
