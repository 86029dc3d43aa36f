/** The self-check of the gossip room: its peers against the roster, and its high-water marks against the disk. */
import type { World } from "../../context.ts";
import { fieldsOf, mapOver, readingsOf, type SelfCheck } from "../../self-check.ts";
import { highWaterOf } from "./peer.ts";
import type { GossipRoom, GossipState } from "./state.ts";

export function checkGossip(room: GossipRoom, { roster, self, links }: World): SelfCheck<GossipState> {
  const { state, authors } = room;
  const { peers, sender, exchanges } = state;
  const seated = roster.view().admitted.filter(({ standing }) => ["member", "orphaned"].includes(standing.status));
  const marks = mapOver(peers.keys(), (id) => peers.get(id)?.highWater);
  const others = [...peers.keys(), ...state.unseatedHighWater.keys()].filter((id) => id !== self);
  const saved = others.filter((id) => !state.unwritten.has(id));
  return {
    derived: {
      peers: [new Set(peers.keys()), new Set(seated.map(({ id }) => id).filter((id) => id !== self))],
      links: [
        mapOver(peers.keys(), (id) => peers.get(id)?.link !== null),
        mapOver(peers.keys(), (id) => links.has(id)),
      ],
      authors: [authors, sender.self === null ? marks : marks.set(sender.self, sender.highWater)],
      digest: [exchanges.fullDigest, roster.digest()],
    },
    stored: (atStart) => fieldsOf(state, atStart, "repointed"),
    written: (atStart) => ({
      ...fieldsOf(state, atStart, "shownRemoval"),
      ...readingsOf(room, { state: atStart, authors }, { marks: (of) => mapOver(saved, (id) => highWaterOf(of, id)) }),
    }),
    underWay: { exchanges: exchanges.running },
  };
}
