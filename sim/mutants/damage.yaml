# Planted bugs for the damage of docs/reference/load.md, for vigosim mutants --catalog. Each fails a file in scenarios/damage.
damage:
  damaged-database-not-shown:
    bug: A database that was found damaged fails no check.
    about: damage
    in: src/adapters/checks/database-checks.ts
    replace: if (damage !== null) return [failedBy(check, damage, "The database is damaged")];
    with: ""
  damaged-copy-not-shown:
    bug: A copy that was found damaged counts as sound.
    about: damage
    in: src/adapters/checks/disk-readings.ts
    replace: if (fault !== null || damage !== null) return
    with: if (fault !== null) return
  damaged-copy-not-told:
    bug: A primary is not told that its copy is damaged.
    about: damage
    in: src/core/protocol/disk.ts
    replace: '[...states, "copy-damaged"]'
    with: states
  lost-tail-not-noticed:
    bug: A start does not notice that commits are missing.
    about: damage
    in: src/adapters/store/lost-writes.ts
    replace: if (missing > 0)
    with: if (missing > 1_000)
  lost-tail-forgotten:
    bug: The next start forgets that writes were lost.
    about: damage
    in: src/adapters/store/lost-writes.ts
    replace: let { writes } = before;
    with: let writes = null as Loss | null;
  damaged-frame-believed:
    bug: A bolt does not look at the seal of a frame.
    about: damage
    in: src/core/wire/frames.ts
    replace: if (isDamaged(bytes)) return new Damaged();
    with: ""
  reply-to-agent-not-sealed:
    bug: Replies to agents have no seal.
    about: damage
    in: src/core/wire/agent-frames.ts
    replace: sealed(encodeAgentReply(reply), agentReplyBytesMax)
    with: encodeAgentReply(reply)
  stream-stays-after-damage:
    bug: A stream stays open after a damaged message.
    about: damage
    in: src/core/driver/driver.ts
    replace: if (sender !== null) ports.net.hangUp
    with: if (sender !== null && Boolean(false)) ports.net.hangUp
  ended-certificate-only-warns:
    bug: A certificate that has ended is only warned of.
    about: damage
    in: src/adapters/checks/certificate-dates.ts
    replace: if (endsMs <= nowMs)
    with: if (false)
  certificate-not-renewed:
    bug: A server does not renew its own certificate before its end.
    about: damage
    in: src/adapters/checks/certificate-dates.ts
    replace: if (endsMs < nowMs + renewBeforeMs) return "end";
    with: ""
  reported-address-ignored:
    bug: An agent ignores the address at which another bolt knows its owner.
    about: damage
    in: src/core/agent/owner-endpoints.ts
    replace: this.#reported = reported;
    with: ""
