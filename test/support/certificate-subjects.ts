/**
 * Subjects in the form of openssl and of Java. `test/kafka/tls/java-stores.long.test.ts` checks the
 * latter against Java.
 */

export const SUBJECTS: readonly (readonly [string, string])[] = [
  [
    "/DC=org/C=DE/ST=Berlin/L=Berlin/street=Ring 1/O=Example/OU=Kafka/UID=7/CN=broker",
    "CN=broker,UID=7,OU=Kafka,O=Example,STREET=Ring 1,L=Berlin,ST=Berlin,C=DE,DC=org",
  ],
  [
    "/serialNumber=12/CN=a/emailAddress=a@b.c",
    "1.2.840.113549.1.9.1=#16056140622e63,CN=a,2.5.4.5=#13023132",
  ],
  [String.raw`/O=A, Inc./CN=#a=b\+<c>;"d"\\`, String.raw`CN=\#a\=b\+\<c\>\;\"d\"\\,O=A\, Inc.`],
  ["/O=Müller 東京/CN=  a b  ", String.raw`CN=\ \ a b\ \ ,O=Müller 東京`],
  ["/O=Example/CN=a+OU=b", "CN=a+OU=b,O=Example"],
];
