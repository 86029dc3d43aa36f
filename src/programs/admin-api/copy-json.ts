/** Answers about a standby's copy as REST gives them. Written out, because these names are in users' scripts. */
import type { CopiedTable } from "../../core/protocol/copy.ts";

export type CopyJson =
  | {
      readonly answer: "peer-checked";
      readonly position: number;
      /** One for each page that was compared. */
      readonly tables: readonly { readonly table: string; readonly records: number; readonly isEqual: boolean }[];
      readonly next: { readonly table: CopiedTable; readonly after: string } | null;
    }
  | {
      readonly answer: "peer-reseeding";
      readonly position: number;
      /** The position of the copy that is set aside; null without one. */
      readonly replaces: number | null;
      readonly dryRun: boolean;
    };
