# Planted bugs for the self-checks of the rooms (I25), for vigosim mutants --catalog.
indexes:
  arrived-machine-stays-promised:
    bug: A machine that has arrived stays among those that the ledger expects.
    about: fleet
    in: src/core/rooms/fleet/envoys/records/ledger.ts
    replace: this.#promised.delete(envoy);
    with: ""
  departed-bolt-stays-an-author:
    bug: The keyring keeps the high-water mark of a bolt that has lost its seat.
    about: membership
    in: src/core/rooms/spanner/gossip/links.ts
    replace: authors.delete(id);
    with: void authors;
counters:
  answered-calls-stay-counted:
    bug: The confirmation room never counts a call as ended, and so runs into its limit one day.
    about: membership
    in: src/core/rooms/confirmation/confirmation.ts
    replace: this.#state.calls--;
    with: ""
  answered-joins-stay-counted:
    bug: A join that was answered still counts as waiting, so the bolt refuses all joins one day.
    about: invites
    in: src/core/rooms/spanner/membership/redeem.ts
    replace: room.state.waitingRedemptions -= pending.redemptions.length;
    with: ""
writes:
  past-of-a-watch-is-not-stored:
    bug: What a watched machine has been through does not mark its page for the next write.
    about: rollouts
    in: src/core/rooms/policy/rollouts/marks.ts
    replace: "[name]: value }; touch(pages, watch);"
    with: "[name]: value }; void pages;"
  high-water-is-not-stored:
    bug: A risen high-water mark is never written, so old heartbeats can be replayed after a restart.
    about: membership
    in: src/core/rooms/spanner/gossip/peer.ts
    replace: state.unwritten.add(author);
    with: void author;
  new-rollout-is-not-stored:
    bug: The progress on disk names the previous rollout until the new one has news.
    about: rollouts
    in: src/core/rooms/policy/rollouts/rollouts.ts
    replace: state.isProgressDirty ||= isNew;
    with: ""
  token-is-not-stored-without-standby:
    bug: A token of another bolt is never stored if it comes while the standby is awaited.
    about: standby
    in: src/core/rooms/fleet/envoys/enrollment/kept-tokens.ts
    replace: if (ctx.world.storeFailed === null) ctx.store([write], [], null);
    with: if (whyNoWrites(ctx.world) === null) ctx.store([write], [], null);
