package io.whatnot.node.faults.clients;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;

/** Writes the files of a run's issuer of JSON Web Tokens: its public key, a valid token and an expired one. */
final class TokenIssuer {
    static final String NAME = "faults-issuer";
    static final String KEYS = "issuer.jwks";
    static final String VALID = "valid.token";
    static final String EXPIRED = "expired.token";

    private TokenIssuer() {}

    static void issue(Path folder, String user, Duration validity) throws IOException {
        try {
            ECKey key = new ECKeyGenerator(Curve.P_256).generate();
            Files.writeString(folder.resolve(KEYS), new JWKSet(key.toPublicJWK()).toString());
            Files.writeString(
                    folder.resolve(VALID), token(key, user, Instant.now().plus(validity)));
            Files.writeString(
                    folder.resolve(EXPIRED), token(key, user, Instant.now().minus(validity)));
        } catch (JOSEException e) {
            throw new IOException("the tokens can't be signed", e);
        }
    }

    private static String token(ECKey key, String user, Instant expiry) throws JOSEException {
        JWTClaimsSet claims = new JWTClaimsSet.Builder()
                .issuer(NAME)
                .audience(Client.CLUSTER)
                .subject(user)
                .expirationTime(Date.from(expiry))
                .build();
        SignedJWT token = new SignedJWT(new JWSHeader(JWSAlgorithm.ES256), claims);
        token.sign(new ECDSASigner(key));
        return token.serialize();
    }
}
