/** What the benchmark beside Serf asks of a machine. */
import { expect, test } from "vitest";
import { lackOf } from "../../../../sim/real/bench/serf.ts";

test("a machine without root, Serf and nft is told all that it lacks", () => {
  expect(lackOf({ platform: "linux", isRoot: false, programFolders: [], tunDevice: "/" })).toMatch(
    /^it needs .*serf \(apt install serf\), nft \(apt install nftables\), root \(run it with sudo\)$/u,
  );
});
