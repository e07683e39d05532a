<!-- The generator, and the libraries that its Java clients need with the option "library native". -->
<project>
  <modelVersion>4.0.0</modelVersion>
  <groupId>local</groupId>
  <artifactId>generated-client</artifactId>
  <version>1</version>
  <dependencies>
@@
  </dependencies>
</project>
