/** Turns an IP address into its bytes, however it is written. */
import ipaddr from "ipaddr.js";

/** Four or sixteen bytes. Throws for text that is no address. The library refuses zones such as `%br-lan`. */
export function addressBytes(address: string): Buffer {
  return Buffer.from(ipaddr.parse(address.replace(/%.*/u, "")).toByteArray());
}
