#cloud-config
# For machines whose image does not contain Davit: installs the package davit-agent at the first boot. Replace @CONTROLLER@ with the
# controller's DNS name or address, @TOKEN@ with a token from `davit token create`, @URL@ with the package's location
# (https://, or file:// on the machine), and @SHA256@ with its checksum from SHA256SUMS.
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
runcmd:
  - |
    folder=$(mktemp -d) && curl -fsSL --retry 5 -o "$folder/davit-agent.deb" '@URL@' &&
      echo "@SHA256@  $folder/davit-agent.deb" | sha256sum -c && dpkg -i "$folder/davit-agent.deb"
    rm -rf "$folder"
