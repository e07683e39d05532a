package harness;

import java.security.*;
import java.util.*;

/** RSA keys for the certificates of the tests. They differ within a case, and the next case gets the same ones again. */
public final class KeyPairs {
    private static final List<KeyPair> generated = new ArrayList<>();
    private static int used;

    public static synchronized KeyPair next() throws NoSuchAlgorithmException {
        if (used == generated.size()) {
            KeyPairGenerator generator = KeyPairGenerator.getInstance("RSA");
            generator.initialize(2048);
            generated.add(generator.generateKeyPair());
        }
        return generated.get(used++);
    }

    static synchronized void reset() {
        used = 0;
    }
}
