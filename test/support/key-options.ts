/** Options of authorized keys, by what the sshd of OpenSSH 9.2 does with a line that has them. */

/** It lets the key in from 127.0.0.1. */
export const soundOptions: readonly string[] = [
  "restrict,pty,No-X11-Forwarding,no-touch-required,no-user-rc",
  String.raw`command="echo \"a, b\" \n",FROM="127.0.0.0/8,!10.1.2.3,*.example.com,fe80::/10,::ffff:10.0.0.0/104"`,
  'environment="A_1=x=y",environment="B="',
  'expiry-time="20991231",expiry-time="209912312359Z",expiry-time="20991231235959"',
  'permitopen="db:5432",permitopen="[::1]:*",permitopen="*:ssh",permitopen="db/22",permitlisten="8080"',
  'tunnel="any",tunnel="3"',
  'command=""',
  "no-pty,,restrict,",
];

/** It passes over the line. */
export const faultyOptions: readonly string[] = [
  "from=127.0.0.1",
  "from='127.0.0.1'",
  "command",
  'command="a"b',
  String.raw`command="a\\"`,
  'command="a",command="b"',
  'from="127.0.0.1",from="::1"',
  'from=""',
  'from="127.0.0.1/8"',
  'from="127.0.0.1,10.0.0.0/33"',
  'from="127.0.0.1,fe80::1/64"',
  'from="127.0.0.1,,::1"',
  'no-pty="yes"',
  "restrict=yes",
  '"restrict"',
  'environment="A"',
  'environment="A-B=c"',
  'expiry-time="2099-12-31"',
  'expiry-time="20991301"',
  'permitopen="db"',
  'permitopen="none"',
  'permitopen="db:0"',
  'permitopen="db:65536"',
  'permitopen="[::1:22"',
  'permitlisten="db:"',
  'tunnel="x"',
  'principals="ops"',
  "no-such,from=127.0.0.1",
];

/** It passes over these too, and a later sshd may know them. */
export const unknownOptions: readonly string[] = ["no-port-forward", "no-restrict", 'restrict,later="x"'];
