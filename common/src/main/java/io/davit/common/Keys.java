package io.davit.common;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECPublicKey;
import java.security.spec.ECGenParameterSpec;
import java.security.spec.X509EncodedKeySpec;
import java.util.Base64;
import java.util.HexFormat;

/**
 * EC keys (P-256 for everything that meets TLS: BoringSSL takes no Ed25519 certificates) and
 * signatures by them.
 */
public final class Keys {

    private Keys() {}

    /** A new P-256 key pair. */
    public static KeyPair newP256(SecureRandom random) {
        return newKeyPair("secp256r1", random);
    }

    /** A new P-384 key pair, for roots. */
    public static KeyPair newP384(SecureRandom random) {
        return newKeyPair("secp384r1", random);
    }

    private static KeyPair newKeyPair(String curve, SecureRandom random) {
        try {
            var generator = KeyPairGenerator.getInstance("EC");
            generator.initialize(new ECGenParameterSpec(curve), random);
            return generator.generateKeyPair();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("cannot generate an EC key on " + curve, e);
        }
    }

    /**
     * An EC key from its SubjectPublicKeyInfo, DER.
     *
     * @throws IllegalArgumentException if it is none
     */
    public static PublicKey ofSpki(byte[] der) {
        try {
            return KeyFactory.getInstance("EC").generatePublic(new X509EncodedKeySpec(der));
        } catch (GeneralSecurityException e) {
            throw new IllegalArgumentException("cannot read an EC key", e);
        }
    }

    /** Whether these are the two halves of one key. */
    public static boolean isPair(PrivateKey secret, PublicKey key) {
        byte[] probe = key.getEncoded();
        return verify(key, probe, sign(secret, probe));
    }

    /** Whether this is an EC key on P-256. */
    public static boolean isP256(PublicKey key) {
        return key instanceof ECPublicKey ec && ec.getParams().toString().contains("secp256r1");
    }

    /** Returns whether the issuer's key signed the certificate. */
    public static boolean isSignedBy(X509Certificate certificate, X509Certificate issuer) {
        try {
            certificate.verify(issuer.getPublicKey());
            return true;
        } catch (GeneralSecurityException e) {
            return false;
        }
    }

    /**
     * SHA-256 of the SubjectPublicKeyInfo, base64url without padding: the form of a token's pin.
     */
    public static String pin(PublicKey key) {
        return Base64.getUrlEncoder()
                .withoutPadding()
                .encodeToString(Digests.sha256(key.getEncoded()));
    }

    /** SHA-256 of the SubjectPublicKeyInfo in hex: how a key is remembered. */
    public static String spkiSha256(PublicKey key) {
        return HexFormat.of().formatHex(Digests.sha256(key.getEncoded()));
    }

    /** ECDSA with SHA-256, DER form. */
    public static byte[] sign(PrivateKey key, byte[] message) {
        try {
            var signature = Signature.getInstance("SHA256withECDSA");
            signature.initSign(key);
            signature.update(message);
            return signature.sign();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("cannot sign", e);
        }
    }

    /** Whether this is the key's signature over the message; false for anything malformed. */
    public static boolean verify(PublicKey key, byte[] message, byte[] signed) {
        try {
            var signature = Signature.getInstance("SHA256withECDSA");
            signature.initVerify(key);
            signature.update(message);
            return signature.verify(signed);
        } catch (GeneralSecurityException e) {
            return false;
        }
    }

    /**
     * What an agent signs at enrolment: bound to the nonce and to the server certificate it saw.
     */
    public static byte[] enrolmentMessage(byte[] nonce, byte[] serverCertificateDer) {
        return message("dvt1-enrol", nonce, Digests.sha256(serverCertificateDer));
    }

    /**
     * What an agent signs by the key of its ended certificate: bound to the request for the next
     * one, too.
     */
    public static byte[] rejoinMessage(byte[] nonce, byte[] serverCertificateDer, byte[] csr) {
        return message(
                "dvt1-rejoin", nonce, Digests.sha256(serverCertificateDer), Digests.sha256(csr));
    }

    private static byte[] message(String purpose, byte[]... parts) {
        var message = new ByteArrayOutputStream();
        message.writeBytes(purpose.getBytes(StandardCharsets.US_ASCII));
        for (byte[] part : parts) {
            message.writeBytes(part);
        }
        return message.toByteArray();
    }
}
