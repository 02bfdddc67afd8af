<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.mainstay</groupId>
    <artifactId>mainstay-formats</artifactId>
    <version>0.5.0</version>
    <relativePath>../../codegen/formats</relativePath>
  </parent>
  <artifactId>mainstay-access</artifactId>
  <name>Mainstay: access</name>
  <properties>
    <!-- These tests hash passwords at the real cost. -->
    <test.jvm.hashing/>
  </properties>
  <dependencies>
    <dependency><groupId>io.mainstay</groupId><artifactId>mainstay-common</artifactId></dependency>
    <dependency><groupId>io.mainstay</groupId><artifactId>mainstay-platform</artifactId></dependency>
    <dependency><groupId>io.mainstay</groupId><artifactId>mainstay-kernel</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <dependency><groupId>org.bouncycastle</groupId><artifactId>bcprov-jdk18on</artifactId></dependency>
    <dependency><groupId>io.mainstay</groupId><artifactId>mainstay-kernel</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><scope>test</scope></dependency>
  </dependencies>
</project>
