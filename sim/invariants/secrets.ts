/** Checks that no secret appears in a note, an answer or a status (I10). */
import type { SimProcess } from "../world/process.ts";
import type { Facts } from "./facts.ts";
import type { Oracle, Stage } from "./oracle.ts";

export function secrets(stage: Stage, facts: Facts): Oracle {
  const onText = (server: SimProcess, text: string): void => {
    for (const { label, forms } of facts.secrets)
      if (forms.some((form) => text.includes(form))) stage.fail("I10", server, `shows the secret ${label}`);
  };
  return {
    onText,
    atEnd() {
      for (const server of stage.world.processes) onText(server, JSON.stringify(server.status()));
    },
  };
}
