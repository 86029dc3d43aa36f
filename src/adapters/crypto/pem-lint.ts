/** Explains why an operator's certificate or key cannot be used when the file is intact but in the wrong format. */
import { X509Certificate, createPrivateKey } from "node:crypto";
import type { Refusal } from "../../core/kernel/refusal.ts";
import { quoted } from "../../core/kernel/text.ts";
import { loadFile, loadText } from "../os/files.ts";

type Advice = Required<Pick<Refusal, "message" | "next">>;

const limitBytes = 256 * 1_024;

/** For a file that did not parse; undefined when it is just damaged. */
export function formAdvice(path: string): Advice | undefined {
  const bytes = Buffer.from(loadFile(path, limitBytes) ?? []);
  const convert = (message: string, command: string): Advice => {
    const file = quoted(path);
    const plain = quoted(`${path}.pem`);
    return { message, next: `openssl ${command} -in ${file} -out ${plain} && mv -b ${plain} ${file}` };
  };
  if (bytes.includes("ENCRYPTED")) return convert("The key has a passphrase, which a server cannot ask for.", "pkey");
  if (bytes.includes("BEGIN PKCS7")) return convert("The certificates are in PKCS #7.", "pkcs7 -print_certs");
  if (bytes.includes("CERTIFICATE REQUEST"))
    return {
      message: "This is a signing request.",
      next: "replace it with the certificate that your CA issued for it",
    };
  if (bytes.includes("-----BEGIN")) return undefined;
  if (succeeds(() => new X509Certificate(bytes)))
    return convert("The certificate is in DER, not PEM.", "x509 -inform der");
  const types = ["pkcs8", "pkcs1", "sec1"] as const;
  if (types.some((type) => succeeds(() => createPrivateKey({ key: bytes, format: "der", type }))))
    return convert("The key is in DER, not PEM.", "pkey -inform der");
  // PKCS #12 is a DER sequence that begins with version 3.
  if (!/^30(?:82....|80)020103/u.test(bytes.toString("hex", 0, 7))) return undefined;
  const next = `openssl pkcs12 -in ${quoted(path)}, with -nokeys for the certificate and -nocerts -nodes for the key`;
  return { message: "The file is in PKCS #12 (.pfx), not PEM.", next };
}

/** For a pair that does not fit; undefined unless a later certificate of the file belongs to the key. */
export function orderAdvice(certificatePath: string, keyPath: string): Advice | undefined {
  const [, ...later] = loadText(certificatePath, limitBytes)?.match(/-+BEGIN CERTIFICATE-+[^-]+-+END \w+-+/gu) ?? [];
  const key = loadText(keyPath, limitBytes) ?? "";
  const at = later.findIndex((pem) => succeeds(() => new X509Certificate(pem).checkPrivateKey(createPrivateKey(key))));
  if (at < 0) return undefined;
  return {
    message: "The chain is in the wrong order: the server's own certificate comes first.",
    next: `move certificate ${at + 2} of ${quoted(certificatePath)} to its top`,
  };
}

function succeeds(attempt: () => unknown): boolean {
  try {
    return attempt() !== false;
  } catch {
    return false;
  }
}
