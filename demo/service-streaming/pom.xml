<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.mainstay</groupId>
    <artifactId>mainstay</artifactId>
    <version>0.3.0</version>
    <relativePath>../..</relativePath>
  </parent>
  <artifactId>mainstay-demo-service-streaming</artifactId>
  <name>Mainstay: demo service with our starter</name>
  <properties>
    <maven.compiler.release>17</maven.compiler.release>
    <!-- The tree of a foreign application is as its makers publish it. -->
    <enforcer.skip>true</enforcer.skip>
    <amqp-client.version>${spring-amqp-client.version}</amqp-client.version>
  </properties>
  <dependencyManagement>
    <dependencies>
      <!-- Before Boot's own, whose native jars are not on Maven Central. -->
      <dependency><groupId>io.netty</groupId><artifactId>netty-bom</artifactId><version>${netty.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>org.springframework.boot</groupId><artifactId>spring-boot-dependencies</artifactId><version>${spring-boot.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>org.springframework.cloud</groupId><artifactId>spring-cloud-dependencies</artifactId><version>${spring-cloud.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>io.mainstay</groupId><artifactId>mainstay-bom</artifactId><version>${project.version}</version><type>pom</type><scope>import</scope></dependency>
      <!-- Its other half comes managed from the root. -->
      <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-core</artifactId><version>${logback.version}</version></dependency>
    </dependencies>
  </dependencyManagement>
  <dependencies>
    <dependency><groupId>org.springframework.boot</groupId><artifactId>spring-boot-starter-webmvc</artifactId></dependency>
    <dependency><groupId>org.springframework.boot</groupId><artifactId>spring-boot-starter-amqp</artifactId></dependency>
    <dependency><groupId>org.springframework.boot</groupId><artifactId>spring-boot-restclient</artifactId></dependency>
    <dependency><groupId>io.mainstay</groupId><artifactId>mainstay-spring-boot-starter</artifactId></dependency>
    <dependency><groupId>org.springframework.cloud</groupId><artifactId>spring-cloud-starter-loadbalancer</artifactId></dependency>
  </dependencies>
  <build>
    <!-- The same program: one dependency and one property are other ones. -->
    <sourceDirectory>../service/src/main/java</sourceDirectory>
    <resources><resource><directory>../service/src/main/resources</directory></resource></resources>
    <plugins>
      <plugin>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>program</id>
            <!-- Early, so that tests of other modules find it without a package phase; a list, since our own modules are no jars yet. -->
            <phase>process-classes</phase>
            <goals><goal>build-classpath</goal></goals>
            <configuration>
              <includeScope>runtime</includeScope>
              <outputFile>${project.build.directory}/classpath.txt</outputFile>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
