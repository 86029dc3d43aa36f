/** The bounds of resources and catalogs. A publish checks them, and so does every program that decodes a resource. */

export const resourceLimits = {
  /** Size of a path, a name, a line or a command. */
  textBytes: 4_096,
  contentBytes: 262_144,
  /** Size of a variable that is a list or a map, as JSON, and of any value that a template or condition gets. */
  valueBytes: 1_048_576,
  /** Size of the file that a template makes of values above `textBytes`, or in edition 2. */
  renderedBytes: 4_194_304,
  /** Size of a file of stacks/files. */
  sourceBytes: 16_777_216,
  /** Debian's cron ignores a job with a longer command. */
  jobBytes: 998,
  /** Entries of `depends_on`, and of `notify`. */
  relations: 64,
  /** Variables of one crate or line, and of the environment of one command. */
  variables: 256,
  /** Entries of a package's `may_remove`. */
  removals: 32,
  /** Supplementary groups of one user. */
  groups: 64,
  /** Authorized keys of one user. */
  keys: 256,
  /** The highest uid or gid. */
  accountNumber: 4_294_967_294,
  /** Number of resources in one catalog. */
  resources: 20_000,
  timeoutS: 3_600,
  /** The time for a download, unless its resource gives another. */
  downloadS: 600,
  /** Entries of `except`. */
  exceptions: 256,
  mountOptions: 64,
} as const;
