// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.support.tls;

import java.security.cert.CertificateException;

/** No trusted authority has signed a server's certificate. The message becomes that of the failed handshake. */
public final class UnknownAuthorityException extends CertificateException {
    private final String server;

    UnknownAuthorityException(String server) {
        super("its certificate is not from a trusted authority");
        this.server = server;
    }

    /** The server's host and port. */
    public String server() {
        return server;
    }
}
