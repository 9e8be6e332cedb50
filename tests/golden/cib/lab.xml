<cib validate-with="pacemaker-3.9">
  <configuration>
    <crm_config>
      <cluster_property_set id="cib-bootstrap-options">
        <nvpair id="cib-bootstrap-options-stonith-enabled" name="stonith-enabled" value="true" />
        <nvpair id="cib-bootstrap-options-start-failure-is-fatal" name="start-failure-is-fatal" value="false" />
        <nvpair id="cib-bootstrap-options-no-quorum-policy" name="no-quorum-policy" value="freeze"/>
        <nvpair id="cib-bootstrap-options-load-threshold" name="load-threshold" value="10000%" />
        <nvpair id="cib-bootstrap-options-cluster-delay" name="cluster-delay" value="10s" />
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="1" uname="node1" />
      <node id="2" uname="node2" />
      <node id="3" uname="node3" />
    </nodes>
    <resources>
      <primitive id="fence" class="stonith" type="fence_lab">
        <instance_attributes id="fence-params">
          <nvpair id="fence-params-pcmk_host_list" name="pcmk_host_list" value="node1 node2 node3" />
          <nvpair id="fence-params-pcmk_host_check" name="pcmk_host_check" value="static-list" />
        </instance_attributes>
        <operations>
          <op id="fence-monitor-60s" name="monitor" interval="60s" timeout="20s" />
        </operations>
      </primitive>
      <clone id="db-clone">
        <meta_attributes id="db-clone-meta">
          <nvpair id="db-clone-meta-promotable" name="promotable" value="true" />
          <nvpair id="db-clone-meta-notify" name="notify" value="true" />
          <nvpair id="db-clone-meta-interleave" name="interleave" value="true" />
          <nvpair id="db-clone-meta-migration-threshold" name="migration-threshold" value="25" />
          <nvpair id="db-clone-meta-failure-timeout" name="failure-timeout" value="60s" />
        </meta_attributes>
        <primitive id="db" class="ocf" type="mysql" provider="systole">
          <instance_attributes id="db-params">
            <nvpair id="db-params-binary" name="binary" value="/usr/sbin/mariadbd" />
            <nvpair id="db-params-config" name="config" value="/etc/mysql/lab.cnf" />
            <nvpair id="db-params-datadir" name="datadir" value="/var/lib/mysql" />
            <nvpair id="db-params-credentials" name="credentials" value="/etc/systole/credentials" />
            <nvpair id="db-params-socket" name="socket" value="/run/mysqld/mysqld.sock" />
          </instance_attributes>
          <operations>
            <op id="db-start-0s" name="start" interval="0s" timeout="120s" />
            <op id="db-stop-0s" name="stop" interval="0s" timeout="60s" />
            <op id="db-promote-0s" name="promote" interval="0s" timeout="60s" />
            <op id="db-demote-0s" name="demote" interval="0s" timeout="30s" />
            <op id="db-notify-0s" name="notify" interval="0s" timeout="60s" />
            <op id="db-monitor-1s" name="monitor" interval="1s" timeout="20s" role="Promoted" />
            <op id="db-monitor-10s" name="monitor" interval="10s" timeout="20s" role="Promoted" />
            <op id="db-monitor-2s" name="monitor" interval="2s" timeout="20s" role="Unpromoted" />
            <op id="db-monitor-11s" name="monitor" interval="11s" timeout="20s" role="Unpromoted" />
          </operations>
        </primitive>
      </clone>
      <primitive id="vip" class="ocf" type="IPaddr2" provider="heartbeat">
        <instance_attributes id="vip-params">
          <nvpair id="vip-params-ip" name="ip" value="10.77.1.50" />
          <nvpair id="vip-params-cidr_netmask" name="cidr_netmask" value="24" />
        </instance_attributes>
        <operations>
          <op id="vip-start-0s" name="start" interval="0s" timeout="20s" />
          <op id="vip-stop-0s" name="stop" interval="0s" timeout="20s" />
          <op id="vip-monitor-5s" name="monitor" interval="5s" timeout="20s" />
        </operations>
      </primitive>
    </resources>
    <constraints>
      <rsc_colocation id="vip-with-primary" rsc="vip" with-rsc="db-clone" with-rsc-role="Promoted" score="INFINITY" />
      <rsc_order id="vip-after-promote" first="db-clone" first-action="promote" then="vip" then-action="start" kind="Mandatory" symmetrical="false" />
      <rsc_order id="vip-after-demote" first="db-clone" first-action="demote" then="vip" then-action="stop" kind="Optional" symmetrical="false" />
    </constraints>
    <rsc_defaults>
      <meta_attributes id="rsc_defaults-options">
        <nvpair id="rsc_defaults-options-resource-stickiness" name="resource-stickiness" value="1" />
      </meta_attributes>
    </rsc_defaults>
  </configuration>
  <status />
</cib>
