# Makes the hosts of the group "bolts" one spanner: ansible-playbook -i inventory.yml spanner.yml
# Every step depends on what the servers report, so a run can be repeated wherever it has stopped.
# The manual explains the variables in start/first-spanner.md.
- name: Set up a spanner
  hosts: bolts
  become: true
  gather_facts: false
  vars:
    key_folder: "{{ vigo_keys | default('~/vigo-keys/' ~ vigo_spanner_id) | expanduser | realpath }}"
    packages: "{{ query('fileglob', vigo_package | expanduser) if vigo_package is defined else [] }}"
    # These follow from the answers to the task "Ask every host".
    silent: "{{ groups.bolts | difference(answers | map(attribute='host')) }}"
    admitted: "{{ answers | selectattr('status.mode', '==', 'spanner') | rejectattr('status.phase', '==', 'unadmitted') }}"
    members: "{{ admitted | selectattr('status.phase', '==', 'member') | sort(attribute='status.isolated') }}"
    authorities: "{{ answers | map(attribute='license.authority') | select | unique }}"
    own: "{{ answers | selectattr('host', '==', inventory_hostname) | first }}"
    is_new: "{{ inventory_hostname not in admitted | map(attribute='host') }}"
    # This list holds the spanner that the keys belong to, once it is founded.
    recorded: "{{ [lookup('file', key_folder ~ '/genesis')] if (key_folder ~ '/genesis') is exists else [] }}"
    claims: >-
      --patterns {{ [vigo_patterns | default([])] | flatten | join(',') | quote }}
      {% if vigo_take_rest is defined %} {{ '--take-rest' if vigo_take_rest else '--no-take-rest' }} {% endif %}
    # vigocli prints each warning on one line, and may add its remedy on the next.
    warning_form: "(?m)^Warning: .*(?:\\n  Next: .*)?"
    first_warnings: "{{ prepared.stderr | default('') | regex_findall(warning_form) }}"

  tasks:
    - name: Check the inventory
      ansible.builtin.assert:
        that:
          - vigo_spanner_id is defined and (vigo_patterns is defined or vigo_take_rest | default(false) is true)
          - vigo_patterns | default([]) is sequence and vigo_patterns | default([]) is not mapping
          - vigo_take_rest | default(false) is boolean
          - groups.bolts | map('extract', hostvars) | selectattr('vigo_take_rest', 'defined') | selectattr('vigo_take_rest') | list | length < 2
          - groups.bolts | map('extract', hostvars, 'vigo_spanner_id') | select('defined') | unique | length == 1
        fail_msg: >-
          Give all hosts the same vigo_spanner_id, and each its vigo_patterns, as a text or a list.
          One host may have vigo_take_rest: true instead, or as well.
        quiet: true
      any_errors_fatal: true

    - name: Look for the package
      ansible.builtin.command: dpkg-query --status vigosrv
      register: package
      check_mode: false
      changed_when: false
      failed_when: false

    - when: "'ok installed' not in package.stdout"
      block:
        - name: Upload the package
          ansible.builtin.copy:
            src: "{{ packages[0] if packages | length == 1 else undef('Set vigo_package to the path of one vigosrv package.') }}"
            dest: /var/cache/apt/archives/vigosrv.deb
            mode: "0644"
        - name: Install the package
          ansible.builtin.command: dpkg --install /var/cache/apt/archives/vigosrv.deb
          register: installed
          until: "'dpkg frontend lock' not in installed.stderr | default('')"
          retries: 60

    - name: Start the server
      ansible.builtin.systemd: { name: vigosrv, state: started }
      when: not ansible_check_mode or 'ok installed' in package.stdout

    - name: Ask every host, even those that --limit leaves out
      ansible.builtin.shell: |
        set -e
        status='{"mode": "standalone"}' license='{"authority": null}'
        if [ -e /usr/bin/vigosrv ] || [ -e /srv/vigo ]; then
          status=$(vigocli spanner status -o json)
          license=$(vigocli license status -o json)
        fi
        printf '{"status": %s, "license": %s, "host": "%s"}' "$status" "$license" {{ item | quote }}
      loop: "{{ groups.bolts }}"
      delegate_to: "{{ item }}"
      # With run_once, one unreachable host would end the play.
      when: inventory_hostname == ansible_play_hosts[0]
      register: survey
      ignore_unreachable: true
      check_mode: false
      changed_when: false
      failed_when: false

    - name: Share the answers
      ansible.builtin.set_fact:
        answers: "{{ survey.results | map(attribute='stdout', default='') | select | map('from_json') }}"
      run_once: true

    - name: Rule out a second spanner and a second authority
      ansible.builtin.fail:
        msg: "{{ obstacle }}"
      when: obstacle | default("", true) | length > 0
      run_once: true
      vars:
        obstacle: >-
          {% if members | rejectattr('status.spannerId', '==', vigo_spanner_id | string) -%}
          A host belongs to a spanner that is not named {{ vigo_spanner_id }}. Correct the inventory.
          {%- elif (members | map(attribute='status.genesis') + recorded) | unique | length > 1 -%}
          The hosts and {{ key_folder }} do not all belong to one spanner. Correct the inventory, or vigo_keys.
          {%- elif answers | selectattr('status.mode', '==', 'standalone') | selectattr('status.pair', 'defined') -%}
          A host is part of a standalone pair. Make that pair a spanner by hand first, as operating/standby.md says.
          {%- elif not members and (recorded or admitted or answers | selectattr('status.lostDatabase', 'defined')) -%}
          The spanner was founded before, but no member answers. Start one, and list it in the inventory.
          {%- elif not members and silent -%}
          A spanner may exist on {{ silent | join(', ') }}, which did not answer. Repeat this when all hosts are up.
          {%- elif not members and authorities and (key_folder ~ '/authority.key') is not exists -%}
          A host is licensed already, but {{ key_folder }} has no authority.key. Put that key there.
          {%- endif %}

    - name: Check that the server is a member or can become one
      ansible.builtin.fail:
        msg: "{{ own.status.phaseWhy | default('The server does not answer.') }} Run vigocli doctor on this host."
      when: inventory_hostname in silent or 'lostDatabase' in own.status or not (is_new or own.status.phase == 'member')

    - name: Check the server's release
      ansible.builtin.fail:
        msg: This playbook needs vigosrv {{ needed }}.0 or later here. Upgrade this host, or leave it out with --limit.
      vars: { needed: "{{ '0.5' if vigo_take_rest is defined else '0.4' }}" }
      when: "'phase' in own.status and own.status.version | default('0') is version(needed | string, '<')"

    - name: Say which hosts a real run would add
      ansible.builtin.debug:
        msg: This host would become a bolt of {{ vigo_spanner_id }}.
      changed_when: true
      when: ansible_check_mode and is_new

    - name: Make the keys on this machine
      ansible.builtin.command: vigocli spanner keygen --out {{ key_folder | quote }} -o json
      delegate_to: localhost
      # Unlike the keyword, this variable also overrides an inventory that sets it for all hosts.
      vars: { ansible_become: false }
      run_once: true
      register: keygen
      changed_when: keygen.rc == 0 and (keygen.stdout | from_json).written | length > 0
      when: not members and not ansible_check_mode

    - when: is_new and not ansible_check_mode and own.license.inForce.tier != 'commercial'
      block:
        - name: Read the fingerprint
          ansible.builtin.command: vigocli license fingerprint
          register: fingerprint
          changed_when: false
        - name: Issue a license on this machine
          ansible.builtin.command: >-
            vigocli license issue --authority-key {{ key_folder | quote }}/authority.key -o json
            --spanner-id {{ vigo_spanner_id | quote }} --name {{ vigo_name | default(own.status.name) | quote }}
            --fingerprint {{ fingerprint.stdout | quote }}
          delegate_to: localhost
          vars: { ansible_become: false }
          register: issued
        - name: Compare its authority with that of the other hosts
          ansible.builtin.fail:
            msg: "{{ key_folder }}/authority.key has not licensed the other hosts. Put their authority's key there."
          when: authorities | length > 0 and (issued.stdout | from_json).authority not in authorities
        - name: Install the license
          ansible.builtin.shell: |
            set -e; folder=$(mktemp -d); trap 'rm -r "$folder"' EXIT
            printf %s {{ (issued.stdout | from_json).licenseText | quote }} > "$folder/license"
            printf %s {{ (issued.stdout | from_json).authorityText | quote }} > "$folder/authority"
            vigocli license install "$folder/license" --authority "$folder/authority"

    - name: Write the settings
      # A check installs no license, and the dry run needs one. So it gets a key that is thrown away.
      ansible.builtin.shell: >-
        {% if is_unlicensed %} set -e; keys=$(mktemp -d); trap 'rm -r "$keys"' EXIT;
        vigocli spanner keygen --out "$keys" > /dev/null 2>&1; {% endif %}
        vigocli spanner prepare --spanner-id {{ vigo_spanner_id | quote }} -o json {{ claims }}
        {% if is_unlicensed %} --authority-key "$keys/authority.key" {% endif %}
        {% if is_new and vigo_name is defined %} --name {{ vigo_name | quote }} {% endif %}
        {% if is_new and vigo_hostname is defined %} --hostname {{ vigo_hostname | quote }} {% endif %}
        {% if ansible_check_mode %} --dry-run {% endif %}
      vars: { is_unlicensed: "{{ ansible_check_mode and is_new and own.license.inForce.tier != 'commercial' }}" }
      register: prepared
      check_mode: false
      changed_when: prepared.rc == 0 and (prepared.stdout | from_json).changed
      when: "'phase' in own.status"

    - name: Show what these settings cost
      ansible.builtin.debug:
        msg: "{{ first_warnings | map('replace', '\n ', '') | list }}"
      when: first_warnings | length > 0

    - name: Have a member claim its changed patterns
      ansible.builtin.command: vigocli config reload
      throttle: 1
      when: not is_new and not (prepared.stdout | from_json).patternsInForce

    - name: Restart a new server as a bolt
      ansible.builtin.systemd: { name: vigosrv, state: restarted }
      when: is_new and not ansible_check_mode

    - name: Found only on the first host, whose policy becomes the spanner's
      ansible.builtin.fail:
        msg: The spanner is founded on {{ groups.bolts[0] }}, which has failed or was left out. Repeat this with that host.
      run_once: true
      when: not members and inventory_hostname != groups.bolts[0]

    - name: Found the spanner
      ansible.builtin.command: vigocli spanner init --recovery-public-key {{ (keygen.stdout | from_json).recoveryPublicKey }} -o json
      run_once: true
      register: founded
      when: not members and not ansible_check_mode

    - name: Record beside the keys that the spanner exists
      ansible.builtin.copy:
        content: "{{ (members[0].status if members else founded.stdout | from_json).genesis }}\n"
        dest: "{{ key_folder }}/genesis"
        mode: "0644"
      delegate_to: localhost
      vars: { ansible_become: false }
      run_once: true
      when: key_folder is exists and not recorded and not ansible_check_mode

    - name: Choose the member that invites
      ansible.builtin.set_fact:
        sponsor: "{{ members[0].host if members else inventory_hostname }}"
      run_once: true

    - when: is_new and inventory_hostname != sponsor and not ansible_check_mode
      block:
        - name: Read the server's public key
          ansible.builtin.command: vigocli spanner identity -o json
          register: identity
          changed_when: false
        - name: Make an invite for that key alone
          ansible.builtin.command: >-
            vigocli spanner bolt invite --ttl 1h --for {{ newcomer.key | quote }} --name {{ newcomer.name | quote }}
            --patterns {{ newcomer.patterns | join(',') | quote }}
          vars: { newcomer: "{{ identity.stdout | from_json }}" }
          delegate_to: "{{ sponsor }}"
          register: invite
          # A join that broke off after the admission goes on with the invite that the earlier run has kept.
          failed_when: invite.rc != 0 and 'ALREADY_MEMBER' not in invite.stderr
          no_log: true
        - name: Keep the invite until the server has joined
          ansible.builtin.copy: { content: "{{ invite.stdout }}", dest: /etc/vigo/invite, mode: "0600" }
          when: invite.rc == 0
          no_log: true
        - name: Join the spanner
          ansible.builtin.command: vigocli spanner bolt join --code-file /etc/vigo/invite
          register: joined
          throttle: 1
        - name: Delete the invite
          ansible.builtin.file: { path: /etc/vigo/invite, state: absent }
      rescue:
        - name: Show the refusal, without the invite
          ansible.builtin.fail:
            msg: "{{ ansible_failed_result.stderr | default(ansible_failed_result.msg) }}"

    - name: Show what else the founding or the join has cost
      ansible.builtin.debug:
        msg: "{{ further | map('replace', '\n ', '') | list }}"
      vars:
        entered: "{{ founded if inventory_hostname == sponsor else joined }}"
        further: "{{ entered.stderr | default('') | regex_findall(warning_form) | reject('in', first_warnings) | list }}"
      when: further | length > 0
