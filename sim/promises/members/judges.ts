/** The judges of drains (P7), owners of hostnames (P8), invites (P6), and orders about bolts and placements (P2). */
import type { Judge, Scene } from "../judge.ts";
import { DrainsJudge } from "./drains.ts";
import { LocationsJudge } from "./locations.ts";
import { MoveOrders } from "./move-orders.ts";
import { MovesJudge } from "./moves.ts";
import { absenceJudge } from "./obstacles.ts";
import { OrdersJudge } from "./orders.ts";
import { Placements } from "./placements.ts";
import { servingJudge } from "./serving.ts";
import { shownJudge } from "./shown.ts";
import { BoltViews } from "./bolt-views.ts";
import { WaitsJudge } from "./waits.ts";

export function memberJudges(scene: Scene): Judge[] {
  const views = new BoltViews(scene);
  const orders = new MoveOrders(scene, views);
  const placements = new Placements(scene);
  return [
    shownJudge(scene, views),
    servingJudge(scene, views, placements),
    absenceJudge(scene, views),
    new WaitsJudge(scene, views),
    new OrdersJudge(scene, views),
    new DrainsJudge(scene, views, orders, placements),
    new MovesJudge(scene, views, orders, placements),
    new LocationsJudge(scene, views, orders, placements),
  ];
}
