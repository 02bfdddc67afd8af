<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.mainstay</groupId>
    <artifactId>mainstay</artifactId>
    <version>0.5.0</version>
    <relativePath>..</relativePath>
  </parent>
  <artifactId>mainstay-testkit</artifactId>
  <name>Mainstay: testkit</name>
  <dependencies>
    <dependency><groupId>io.mainstay</groupId><artifactId>mainstay-test-tools</artifactId></dependency>
  </dependencies>
</project>
