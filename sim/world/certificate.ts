/**
 * The dates of a simulated server's certificate and CA, which it renews and checks by the rules of vigosrv
 * (adapters/checks/certificate-dates.ts). Bolts and agents know each other by keys, so no connection reads these dates.
 * A server has them only once a fault has set them.
 */
import {
  dateProblem,
  dateToRenew,
  isAtLimit,
  mayTryRenewal,
  newCaValidity,
  newLeafValidity,
  type Validity,
} from "../../src/adapters/checks/certificate-dates.ts";
import { ok, reloadCommand, type Finding } from "../../src/adapters/status/finding.ts";
import { wallText } from "../../src/core/kernel/time.ts";
import { epochMs } from "./clock.ts";

/** A certificate that ends. Unless the server `renews` it, it is an operator's. */
export interface Ending {
  readonly of: "server" | "ca";
  /** In simulated time, which is the true one. */
  readonly endsUs: number;
  readonly renews: boolean;
}

const oldCertificateMs = 365 * 86_400_000;

export class SimCertificate {
  #ca: Validity;
  #leaf: Validity;
  /** A server renews only a CA that it made, and issues nothing without the CA's key. */
  readonly #isOwnCa: boolean;
  readonly #hasCaKey: boolean;
  #triedMs: number | undefined;

  /** Without `ending`, these are the files that a server makes for itself. */
  constructor(issuedUs: number, ending?: Ending) {
    // One that ends soon is an old one, since a short one would be warned of later.
    const issuedMs = Math.min(trueMs(issuedUs), trueMs(ending?.endsUs ?? Infinity) - oldCertificateMs);
    const usual = newCaValidity(issuedMs);
    const within = { ...usual, endsMs: ending === undefined ? usual.endsMs : trueMs(ending.endsUs) };
    this.#ca = ending?.of === "ca" ? within : usual;
    this.#leaf = newLeafValidity(within, issuedMs);
    this.#isOwnCa = ending?.of !== "ca" || ending.renews;
    this.#hasCaKey = ending?.of !== "server" || ending.renews;
  }

  /** A start or a reload renews what it can. */
  open(nowMs: number): void {
    if (!this.#hasCaKey) return;
    if (this.#isOwnCa && dateToRenew(this.#ca, nowMs) !== null) this.#ca = newCaValidity(nowMs);
    if (dateToRenew(this.#leaf, nowMs) !== null && !isAtLimit(this.#leaf, this.#ca, nowMs))
      this.#leaf = newLeafValidity(this.#ca, nowMs);
  }

  /** A running server does the same when it is due. */
  look(nowMs: number): void {
    const isDue = [this.#leaf, this.#ca].some((one) => dateToRenew(one, nowMs) !== null);
    if (!isDue || !mayTryRenewal(this.#triedMs, nowMs)) return;
    this.#triedMs = nowMs;
    this.open(nowMs);
  }

  findings(nowMs: number): Finding[] {
    const leaf = dateProblem("The certificate", this.#leaf, nowMs);
    const ca = dateProblem("The CA", this.#ca, nowMs);
    const next = `renew it; then ${reloadCommand}`;
    return [
      leaf === null
        ? ok("certificate", `ends at ${wallText(this.#leaf.endsMs)}`)
        : { check: "certificate", ...leaf, next },
      ...(ca === null ? [] : [{ check: "CA certificate" as const, ...ca, next }]),
    ];
  }
}

/** What `installCertificate` needs of a server. */
interface Holder {
  certificate: SimCertificate | null;
  isUp(): boolean;
  wallMs(): number;
}

/** Puts the files in place, and has a running server read them. */
export function installCertificate(server: Holder, certificate: SimCertificate): void {
  server.certificate = certificate;
  if (server.isUp()) certificate.open(server.wallMs());
}

function trueMs(atUs: number): number {
  return epochMs + Math.floor(atUs / 1_000);
}
