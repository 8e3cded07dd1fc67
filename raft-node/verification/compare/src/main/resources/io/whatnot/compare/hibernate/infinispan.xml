<?xml version="1.0" encoding="UTF-8"?>
<!-- Infinispan's default TCP stack, without multicast. The provider takes the caches from its default clustered configuration. -->
<infinispan>
  <jgroups>
    <stack name="loopback" extends="tcp">
      <TCP bind_addr="${compare.host:127.0.0.1}" bind_port="7800" port_range="2" stack.combine="COMBINE"/>
      <TCPPING initial_hosts="${compare.firstHost:127.0.0.1}[7800]" port_range="2" stack.combine="REPLACE" stack.position="MPING"/>
      <FD_SOCK2 bind_addr="${compare.host:127.0.0.1}" stack.combine="COMBINE"/>
    </stack>
  </jgroups>
  <cache-container statistics="false">
    <transport stack="loopback" cluster="compare"/>
  </cache-container>
</infinispan>
