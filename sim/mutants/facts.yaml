# Planted bugs for docs/policy/facts.md, for vigosim mutants --catalog.
facts:
  changed-facts-are-not-told:
    bug: "P4: an agent tells its facts only with a receipt, and never after a change."
    about: reads
    in: src/core/agent/facts.ts
    replace: isKnown && request.receipt === null
    with: told !== null && request.receipt === null
  facts-do-not-reach-the-table:
    bug: "P4: a change of facts alone makes no new entry of the agent table."
    about: reads
    in: src/core/fleet-model/agent-table.ts
    replace: "!isSameFacts(entry.facts, state.facts) || "
    with: ""
  copied-facts-are-not-stored:
    bug: "P4: after a restart a bolt knows no facts of a bolt that is down."
    about: reads
    in: src/core/rooms/fleet/query/stored-agent-tables.ts
    replace: ...changedFacts(room, tables, isStopping)
    with: ...changedFacts(room, [own], isStopping)
  refused-facts-are-not-told-again:
    bug: "P4: facts beyond the rate limit are dropped, and the agent is not asked for them again."
    about: reads
    in: src/core/agent/facts.ts
    replace: reply.wantsFacts !== true
    with: "true"
  filter-keeps-old-facts:
    bug: "P5: filters and counts go on using the facts from before a change."
    about: reads
    in: src/core/fleet-model/agent-table.ts
    replace: hasSameFacts &&= isSameFacts(replaced?.facts, entry.facts);
    with: hasSameFacts &&= replaced?.facts !== undefined;
