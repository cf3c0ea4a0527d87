package io.davit.common;

import java.io.IOException;
import java.security.KeyPair;
import java.security.PublicKey;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.bouncycastle.operator.jcajce.JcaContentVerifierProviderBuilder;
import org.bouncycastle.pkcs.PKCS10CertificationRequest;
import org.bouncycastle.pkcs.PKCSException;
import org.bouncycastle.pkcs.jcajce.JcaPKCS10CertificationRequestBuilder;

/**
 * A PKCS#10 request as Davit uses it: a public key and the proof that the sender has the private
 * one. Names in it are neither written nor read (CVE-2022-36103, CVE-2021-27098 and their like).
 */
public final class Csr {

    /** A P-256 request has some 200 bytes. */
    private static final int MAX_BYTES = 4096;

    private Csr() {}

    /** DER, with an empty subject. */
    public static byte[] of(KeyPair pair) {
        try {
            var signer = new JcaContentSignerBuilder("SHA256withECDSA").build(pair.getPrivate());
            return new JcaPKCS10CertificationRequestBuilder(new X500Name(""), pair.getPublic())
                    .build(signer)
                    .getEncoded();
        } catch (OperatorCreationException | IOException e) {
            throw new IllegalStateException("cannot create a certificate request", e);
        }
    }

    /**
     * The request's public key, once its signature is checked and the key is on P-256.
     *
     * @throws IllegalArgumentException if anything about it is wrong
     */
    public static PublicKey verifiedKey(byte[] der) {
        if (der.length > MAX_BYTES) {
            throw new IllegalArgumentException(
                    "cannot accept certificate request: more than " + MAX_BYTES + " bytes");
        }
        PublicKey key;
        boolean signed;
        try {
            var request = new PKCS10CertificationRequest(der);
            key = Keys.ofSpki(request.getSubjectPublicKeyInfo().getEncoded());
            signed = request.isSignatureValid(new JcaContentVerifierProviderBuilder().build(key));
        } catch (IOException
                | PKCSException
                | OperatorCreationException
                | RuntimeException e) { // parts are read late, and throw what they like
            throw new IllegalArgumentException(
                    "cannot accept certificate request: it is malformed", e);
        }
        if (!Keys.isP256(key)) {
            throw new IllegalArgumentException(
                    "cannot accept certificate request: its key is not an ECDSA P-256 key");
        }
        if (!signed) {
            throw new IllegalArgumentException(
                    "cannot accept certificate request: its signature is invalid");
        }
        return key;
    }
}
