<?xml version="1.0"?>
<!DOCTYPE hibernate-mapping PUBLIC "-//Hibernate/Hibernate Mapping DTD 3.0//EN" "http://www.hibernate.org/dtd/hibernate-mapping-3.0.dtd">
<hibernate-mapping package="io.whatnot.hibernate.differential.model" default-access="field">
  <class name="Legacy$Patient" table="Patient">
    <id name="id"/>
    <property name="name"/>
    <set name="aliases" inverse="true" cascade="delete">
      <key column="patient"/>
      <one-to-many class="Legacy$Alias"/>
    </set>
    <set name="drugs" table="prescription">
      <key column="patient"/>
      <many-to-many class="Legacy$Drug" column="drug"/>
    </set>
  </class>
  <class name="Legacy$Alias" table="Alias">
    <id name="id"/>
    <property name="name"/>
    <many-to-one name="patient" class="Legacy$Patient" column="patient"/>
  </class>
  <class name="Legacy$Drug" table="Drug">
    <id name="id"/>
    <property name="name"/>
    <bag name="warnings" table="warning">
      <key column="drug"/>
      <element type="string" column="words"/>
    </bag>
  </class>
  <class name="Legacy$Leaflet" table="Leaflet">
    <id name="id"/>
    <property name="name"/>
    <one-to-one name="next" class="Legacy$Drug">
      <formula>id + 1</formula>
    </one-to-one>
  </class>
  <class name="Legacy$Dose" table="Dose">
    <id name="id"/>
    <property name="name"/>
    <properties name="subject">
      <many-to-one name="drug" class="Legacy$Drug" column="drug"/>
    </properties>
  </class>
</hibernate-mapping>
