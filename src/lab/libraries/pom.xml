<?xml version="1.0" encoding="UTF-8"?>
<!-- Only "make bench-library" reads this file, so the usual build never downloads SOFAJRaft. -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>io.ringleader</groupId>
  <artifactId>compared-libraries</artifactId>
  <version>1</version>
  <dependencies>
    <dependency>
      <groupId>com.alipay.sofa</groupId>
      <artifactId>jraft-core</artifactId>
      <version>1.4.1</version>
    </dependency>
  </dependencies>
</project>
