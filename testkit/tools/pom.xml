<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.mainstay</groupId>
    <artifactId>mainstay</artifactId>
    <version>0.5.0</version>
    <relativePath>../..</relativePath>
  </parent>
  <artifactId>mainstay-test-tools</artifactId>
  <name>Mainstay: external tools of tests</name>
  <properties>
    <!-- The tests of the transaction client use this module, and `./mainstay install-client` builds on JDK 17. -->
    <maven.compiler.release>17</maven.compiler.release>
  </properties>
  <dependencies>
    <!-- The exception that skips a test. -->
    <dependency><groupId>org.opentest4j</groupId><artifactId>opentest4j</artifactId><version>${opentest4j.version}</version></dependency>
  </dependencies>
  <build>
    <resources>
      <resource>
        <directory>../../scripts</directory>
        <includes><include>test-tools</include></includes>
        <targetPath>io/mainstay/testkit/tools</targetPath>
      </resource>
    </resources>
  </build>
</project>
