#cloud-config
# For machines whose image contains the Davit agent (install.sh --agent --image, or the package davit-agent). Replace @CONTROLLER@ with
# the controller's DNS name or address, and @TOKEN@ with a token from `davit token create`. The token also identifies the
# controller's key.
write_files:
  - path: /etc/davit/agent.conf.d/controller.conf
    owner: root:root
    permissions: "0644"
    content: |
      controller = @CONTROLLER@
  - path: /etc/davit/token
    owner: root:root
    permissions: "0600"
    content: |
      @TOKEN@
