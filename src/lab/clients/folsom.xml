<!-- With this file, run.sh lets Maven download folsom and the libraries that folsom needs. -->
<project>
  <modelVersion>4.0.0</modelVersion>
  <groupId>io.ringleader</groupId>
  <artifactId>folsom-trial</artifactId>
  <version>1</version>
  <dependencies>
    <dependency>
      <groupId>com.spotify</groupId>
      <artifactId>folsom</artifactId>
      <version>1.21.0</version>
    </dependency>
  </dependencies>
</project>
