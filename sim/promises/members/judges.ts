/** The judges of P7 and P8, of P6 for invites, and of P2 for orders about bolts and placements. */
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
import { Sights } from "./sights.ts";
import { WaitsJudge } from "./waits.ts";

export function memberJudges(scene: Scene): Judge[] {
  const sights = new Sights(scene.world);
  const orders = new MoveOrders(scene, sights);
  const placements = new Placements(scene);
  return [
    shownJudge(scene, sights),
    servingJudge(scene, sights, placements),
    absenceJudge(scene, sights),
    new WaitsJudge(scene, sights),
    new OrdersJudge(scene, sights),
    new DrainsJudge(scene, sights, orders, placements),
    new MovesJudge(scene, sights, orders, placements),
    new LocationsJudge(scene, sights, orders, placements),
  ];
}
