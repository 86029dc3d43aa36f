/** The types of scenarios and of a status. `npm run generate` writes this file. */

/** The content of a scenario file. */
export type Scenario = {
  /** A short title. */ readonly name: string;
  /** Another scenario file, to whose settings, steps and expectations this one adds. */ readonly extends?: string;
  /** Its purpose. */ readonly about?: string;
  /** The rules of docs/contributing/rules.md without which it fails. */ readonly rules?: ReadonlyArray<string>;
  /** For contributors: the planted bug with which it fails. */ readonly catches?: string;
  /** Unless --seed is given. */ readonly seed?: number;
  /** Where the folders of stacks that it publishes lie; beside its file unless given. */ readonly stacks_in?: string;
  /** Memory its run takes, when that is more than Node gives a process. */ readonly heap?: string;
  /** Always plays it as --bytes does, with every message encoded and decoded. */ readonly bytes?: boolean;
  readonly bolts: {
    /** Bolts b1, b2, ... */ readonly count: number;
    /** The names of further servers. */ readonly also?: string | ReadonlyArray<string>;
    /** Hostname patterns; {name} stands for the bolt's name. */ readonly patterns?: string | ReadonlyArray<string>;
    /** Interval of heartbeats. */ readonly tier1?: string;
    /** Interval of audits. */ readonly tier2?: string;
    /** Age at which a bolt counts as stale. */ readonly stale_after?: string;
    /** How often agents are told to check in. */ readonly checkin?: string;
    /** How long a silent ephemeral machine is kept; 1h unless given. */ readonly forget_after?: string;
    /** As policy.keep in server.yaml. */ readonly keep?: number;
    /** Whether it uses multicast at all. */ readonly multicast?: boolean;
    /** As in server.yaml. */ readonly spanner_id?: string;
    /** Whether own envoys count against the license, or all. */ readonly license_mode?: "local" | "aggregate";
    /** How many envoys its license allows. */ readonly nodes?: number;
    /** When its license ends, counted from the beginning. */ readonly license_ends?: string;
    /** Makes work take time, on a processor with this share of the speed of the benches' machine. */ readonly speed?: string;
    /** Makes work take time, with other costs than those of the benches. */ readonly costs?: {
      /** A new connection of an agent, with its handshake: 5ms unless given, by cost_connection_us. */ readonly connection?: string;
      /** A check-in, or another question of an agent: 120us unless given, by cost_checkin_us. */ readonly checkin?: string;
      /** The report of a run: 800us unless given, by cost_report_us. */ readonly report?: string;
      /** An enrollment: 6ms unless given, by cost_enrollment_us. */ readonly enrollment?: string;
      /** The adoption of a machine of a dead bolt: 7ms unless given, by cost_adoption_us. */ readonly adoption?: string;
      /** A catalog in the answer to a check-in, of six resources: 150us unless given, by cost_catalog_us. */ readonly catalog?: string;
      /** A message of a peer, a timer, a finished write or an operator's request: 220us unless given, by cost_checkin_us and one signature of check_10k_signatures_ms. */ readonly message?: string;
    };
    /** Internal limits that are made tiny, so that a small fleet fills pages and queues. */ readonly tiny?: ReadonlyArray<"roster-page" | "fleet-page" | "policy-page" | "copy-page" | "reconciliation-page" | "envoy-page" | "whole-fleet" | "fleet-commit" | "exchanges" | "reports">;
    /** The release that it begins with; the current build unless given. */ readonly release?: "0.7.0" | "current";
    /** Settings of single bolts. */ readonly each?: { readonly [name: string]: {
      /** A real server.yaml, from which it takes the settings that the scenario does not give. */ readonly config?: string;
      /** Hostname patterns; {name} stands for the bolt's name. */ readonly patterns?: string | ReadonlyArray<string>;
      /** Whether it also takes the hostnames that no pattern matches. */ readonly take_rest?: boolean;
      /** Interval of heartbeats. */ readonly tier1?: string;
      /** Interval of audits. */ readonly tier2?: string;
      /** Age at which a bolt counts as stale. */ readonly stale_after?: string;
      /** Whether it uses multicast at all. */ readonly multicast?: boolean;
      /** As in server.yaml. */ readonly spanner_id?: string;
      /** Whether own envoys count against the license, or all. */ readonly license_mode?: "local" | "aggregate";
      /** How many envoys its license allows. */ readonly nodes?: number;
      /** When its license ends, counted from the beginning. */ readonly license_ends?: string;
      /** As policy.accept in server.yaml, by names. */ readonly accept?: ReadonlyArray<string>;
      /** As policy.keep in server.yaml. */ readonly keep?: number;
      /** Starts as a standalone server; see grow. */ readonly standalone?: boolean;
      /** As in server.yaml: standby, standby_of, sync and journal. */ readonly peers?: {
        /** The bolt that keeps a copy of this one's database. */ readonly standby?: string;
        /** The primaries whose copies it keeps; all that name it as standby unless given. */ readonly standby_of?: ReadonlyArray<string>;
        /** With one, a write is acknowledged once the standby has it. */ readonly sync?: "none" | "one";
        /** How much is kept for a standby that is away. */ readonly journal?: string;
      };
      /** The multicast segment it is in. */ readonly segment?: string;
      /** How far its wall clock is off at the beginning. */ readonly clock?: string;
      /** The drift of its clock, in ppm. */ readonly drift?: number;
      /** Makes work take time, on a processor with this share of the speed of the benches' machine. */ readonly speed?: string;
      /** The release that it begins with; the current build unless given. */ readonly release?: "0.7.0" | "current";
      /** Not started at the beginning. */ readonly down?: boolean;
    } };
  };
  readonly agents?: {
    /** The release that it begins with; the current build unless given. */ readonly release?: "0.7.0" | "current";
    /** Settings by patterns of hostnames; the first that matches counts. */ readonly each?: { readonly [name: string]: {
      /** The release that it begins with; the current build unless given. */ readonly release?: "0.7.0" | "current";
    } };
    /** With false, enrolled agents ask again a second after a failure or BUSY. */ readonly backoff?: boolean;
    /** With false, agents connect at once after a start or a lost connection. */ readonly spread?: boolean;
  };
  readonly network?: {
    /** One way, within a segment. */ readonly latency?: string;
    /** One way, between segments; as latency unless given. */ readonly between?: string;
    /** Of the line between each two segments, in each direction, such as 20Mbit/s; unlimited unless given. */ readonly bandwidth?: string;
    /** The longest wait in the queue of a full line; 100ms unless given. */ readonly queue?: string;
    /** Single lines, each with between or site, and with its own delay, bandwidth or queue. */ readonly lines?: ReadonlyArray<{
      /** The two segments that it connects. */ readonly between?: ReadonlyArray<string>;
      /** The site that it connects to its segment. */ readonly site?: string;
      /** One way, on top of latency. */ readonly delay?: string;
      /** In each direction, shared by all connections, such as 2Mbit/s. */ readonly bandwidth?: string;
      /** The longest wait in its queue while it is full. */ readonly queue?: string;
    }>;
  };
  /** Steps and faults, in any order. */ readonly steps: ReadonlyArray<Step | Fault>;
  /** States that have to hold, and bounds on figures. */ readonly expect?: ReadonlyArray<Expectation>;
  /** The run may pass although steps are refused or never happen, and without a judged end. */ readonly allow_refusals?: boolean;
  /** How long everything is left alone after the last step. */ readonly settle?: string;
  /** Steps that an operator takes in turn after the run has settled. Each has to work. */ readonly exercise?: ReadonlyArray<"repair" | "list" | "enroll" | "publish" | "push" | "drain" | "away" | "back" | "remove" | "doctor">;
  /** It holds several disasters, so only what must survive those is judged, and the exercise if it can be. */ readonly pile_up?: boolean;
};

/** What an operator does. */
export type Step = {
  /** When, counted from the beginning. */ readonly at: string;
  /** A name for expectations to ask for its answer. */ readonly id?: string;
  /** A state, as in expect. The step waits from its moment on until that holds. */ readonly when?: { readonly [name: string]: unknown };
  /** With true its orders are only dry runs; with first each is given after its dry run. */ readonly dry_run?: true | "first";
} & (
  | {
      /** Servers that are down start. */ readonly do: "start";
      /** The servers. */ readonly bolts: string | ReadonlyArray<string>;
    }
  | {
      /** A server founds the spanner; its recovery key is kept for remove. */ readonly do: "found";
      /** The server. */ readonly on: string;
    }
  | {
      /** server.yaml of a standalone server says spanner mode from now on, and it is restarted. */ readonly do: "grow";
      /** The server. */ readonly bolt: string;
    }
  | {
      /** Each server gets an invite of its own and joins with it, one after the other. */ readonly do: "admit";
      /** The servers that join; `all` stands for b1, b2, ... without the one that invites. */ readonly bolts: string | ReadonlyArray<string>;
      /** The bolt that invites. */ readonly by: string;
    }
  | {
      /** A bolt mints an invite. */ readonly do: "invite";
      /** The bolt that mints. */ readonly on: string;
      /** The name of the invite in other steps. */ readonly as: string;
      /** How long it may be used. */ readonly ttl?: string;
      /** Binds it to the key of this bolt, its name and its patterns. */ readonly for?: string;
    }
  | {
      /** A server joins with an invite. */ readonly do: "join";
      /** The server that joins. */ readonly bolt: string;
      /** The invite. */ readonly with: string;
      /** The bolts that it asks, in this order; the minter unless given. */ readonly via?: string | ReadonlyArray<string>;
      /** Tries again after this time while the refusal is temporary. */ readonly retry?: string;
    }
  | {
      /** An invite is withdrawn. */ readonly do: "revoke";
      /** The minter. */ readonly on: string;
      /** The invite. */ readonly invite: string;
    }
  | {
      /** A bolt leaves for good. */ readonly do: "leave";
      /** The bolt that leaves. */ readonly bolt: string;
      /** A server that never was a member and takes its place. */ readonly successor?: string;
    }
  | {
      /** A bolt is removed by another. */ readonly do: "remove";
      /** The bolt that gets the request. */ readonly on: string;
      /** The bolt to remove. */ readonly bolt: string;
      /** A mark; the rows that the removed bolt wrote after it no longer count. */ readonly cut?: string;
      /** Signs with the recovery key printed at found. */ readonly recovery?: boolean;
    }
  | {
      /** The last row of a bolt is remembered, for a cut. */ readonly do: "mark";
      /** The author of the row. */ readonly bolt: string;
      /** The name of the mark. */ readonly as: string;
    }
  | {
      /** A bolt changes its patterns, as a reload would. */ readonly do: "claim";
      /** The bolt. */ readonly bolt: string;
      /** Hostname patterns. */ readonly patterns: ReadonlyArray<string>;
      /** Whether it also takes the hostnames that no pattern matches. */ readonly take_rest?: boolean;
    }
  | {
      /** One more address of a bolt is noted. */ readonly do: "repoint";
      /** The bolt that notes it. */ readonly on: string;
      /** The bolt with that address. */ readonly bolt: string;
      /** host:port. */ readonly to: string;
    }
  | {
      /** spanner.name in server.yaml is changed, and the server is restarted if it runs. */ readonly do: "set-name";
      /** The server. */ readonly bolt: string;
      /** Its new name; the scenario goes on calling it by the old one. */ readonly name: string;
    }
  | {
      /** An invite is ordered with patterns and a lifetime that may be wrong. Nobody uses it. */ readonly do: "try-invite";
      /** The bolt that gets the request. */ readonly on: string;
      /** The server whose key and name it is bound to, with these patterns. */ readonly for?: string;
      /** Hostname patterns. */ readonly patterns: ReadonlyArray<string>;
      /** How long it may be used. */ readonly ttl?: string;
    }
  | {
      /** Somebody asks for all invites, or for one. */ readonly do: "list-invites";
      /** The bolt that gets the request. */ readonly on: string;
      /** The only one to show. */ readonly invite?: string;
      /** How much of its id is given. */ readonly digits?: number;
    }
  | {
      /** Somebody asks for a bolt by a text that may fit none, or several. */ readonly do: "find-bolt";
      /** The bolt that gets the request. */ readonly on: string;
      /** Its name or key, or the beginning of either. */ readonly named: string;
    }
  | {
      /** Somebody asks a server for its key, name and patterns. */ readonly do: "identity";
      /** The bolt that gets the request. */ readonly on: string;
    }
  | {
      /** Somebody asks which key is the recovery key. */ readonly do: "show-recovery";
      /** The bolt that gets the request. */ readonly on: string;
    }
  | {
      /** The recovery key is replaced; later steps use the new one. */ readonly do: "replace-recovery";
      /** The bolt that gets the request. */ readonly on: string;
      /** Goes without the consent of the former key. */ readonly lost?: boolean;
    }
  | {
      /** A bolt drafts a removal, and the operator signs it with the recovery key on his own machine. */ readonly do: "remove-signed";
      /** The bolt that gets the request. */ readonly on: string;
      /** The bolt to remove. */ readonly bolt: string;
      /** A mark; the rows that the removed bolt wrote after it no longer count. */ readonly cut?: string;
      /** The bolt that gets the signed removal; `on` unless given. */ readonly via?: string;
      /** Signs with the key that was last replaced. */ readonly former?: boolean;
    }
  | {
      /** New agents start and enroll, with a token of the bolt that they ask. */ readonly do: "enroll";
      /** The bolt that makes the token and is asked first; several take turns. */ readonly on: string | ReadonlyArray<string>;
      /** How many agents start at each. */ readonly envoys?: number;
      /** The hostname of each; {n} counts from 1, {name} is the bolt's name. */ readonly hostname: string;
      /** The time between one bolt and the next. */ readonly apart?: string;
      /** Hostnames the token lets in, a pattern; `hostname` unless given. */ readonly token_for?: string;
      /** The bolt whose side of the network the agents are on; `on` unless given. */ readonly beside?: string;
      /** A place of their own on the network, which faults of links can name like a bolt. */ readonly site?: string;
      /** The share of them that are switched off soon after they have enrolled. */ readonly off?: string;
    }
  | {
      /** New agents with these hostnames start and enroll, with a token of the bolt that they ask. */ readonly do: "enroll-hosts";
      /** The bolt that makes the token and is asked first. */ readonly on: string;
      /** One for each agent. */ readonly hostnames: ReadonlyArray<string>;
      /** A place of their own on the network, which faults of links can name like a bolt. */ readonly site?: string;
    }
  | {
      /** Agents are stopped, ask for other hostnames as `vigo rename` does, and are started again. */ readonly do: "rename";
      /** The bolt that makes the token. */ readonly on: string;
      /** Hostnames of agents, as a pattern. */ readonly envoys: string;
      /** The new hostname of each; {n} counts from 1. */ readonly to: string;
      /** Hostnames the token is for, a pattern; `to` unless given. */ readonly token_for?: string;
    }
  | {
      /** An operator takes an envoy out of the fleet. */ readonly do: "take-out";
      /** The bolt that gets the request. */ readonly on: string;
      /** Its hostname. */ readonly envoy: string;
      /** Another key is to come in its place. */ readonly replace?: boolean;
      /** Names the machine by its key; only in the simulator. */ readonly by_key?: boolean;
    }
  | {
      /** An operator admits a machine that the last fleet of its removed bolt lacks. */ readonly do: "admit-envoy";
      /** The bolt that gets the request. */ readonly on: string;
      /** Its hostname. */ readonly envoy: string;
    }
  | {
      /** An operator lists the machines that have enrolled or moved, and not checked in. */ readonly do: "list-expected";
      /** The bolt that gets the request. */ readonly on: string;
    }
  | {
      /** An operator makes an enrollment token, and keeps it for later steps. */ readonly do: "make-token";
      /** The bolt that gets the request. */ readonly on: string;
      /** The name of the token. */ readonly as: string;
      /** The hostnames that it lets in, a pattern; with {id} its machines are ephemeral. */ readonly hostnames: string;
      /** How many machines it lets in. */ readonly uses?: number;
      /** How long it lasts. */ readonly ttl?: string;
    }
  | {
      /** An operator renews a kept token on the same terms, and keeps the new one. */ readonly do: "renew-token";
      /** The bolt that gets the request. */ readonly on: string;
      /** The name that make-token or renew-token gave the token. */ readonly enrollment_token: string;
      /** The name of the new token. */ readonly as: string;
    }
  | {
      /** New agents start and enroll with a kept token. */ readonly do: "enroll-with";
      /** The name that make-token or renew-token gave the token. */ readonly enrollment_token: string;
      /** How many agents start. */ readonly envoys?: number;
      /** The hostname of each; {n} counts from 1. Write {id} where the token gives it. */ readonly hostname: string;
      /** The bolts that the agents ask, in turn; those in the token unless given. */ readonly via?: string | ReadonlyArray<string>;
      /** The bolt whose side of the network they are on; the first one asked unless given. */ readonly beside?: string;
      /** A place of their own on the network, which faults of links can name like a bolt. */ readonly site?: string;
      /** How far the clocks of the machines are ahead. */ readonly clock?: string;
      /** The agents that had these hostnames end first. */ readonly reinstalled?: boolean;
    }
  | {
      /** Agents are stopped, enroll with the keys that they have as `vigo enroll --again` does, and are started. */ readonly do: "enroll-again";
      /** The name that make-token or renew-token gave the token. */ readonly enrollment_token: string;
      /** Hostnames of agents, as a pattern. */ readonly envoys: string;
      /** The bolts that the agents ask, in turn; those in the token unless given. */ readonly via?: string | ReadonlyArray<string>;
    }
  | {
      /** As rename, with a kept token. */ readonly do: "rename-with";
      /** The name that make-token or renew-token gave the token. */ readonly enrollment_token: string;
      /** Hostnames of agents, as a pattern. */ readonly envoys: string;
      /** The new hostname of each; {n} counts from 1. */ readonly hostname: string;
    }
  | {
      /** An operator revokes an enrollment token. */ readonly do: "revoke-token";
      /** The bolt that gets the request. */ readonly on: string;
      /** The name that make-token or renew-token gave the token. */ readonly enrollment_token: string;
      /** Gives the token's text, which works without its maker. */ readonly by_text?: boolean;
      /** Also bans all machines of a token with {id}. */ readonly machines?: boolean;
      /** How much of its id is given, without the text. */ readonly digits?: number;
    }
  | {
      /** An operator asks which envoys have enrolled with a token. */ readonly do: "token-uses";
      /** The bolt that gets the request. */ readonly on: string;
      /** The name that make-token or renew-token gave the token. */ readonly enrollment_token: string;
    }
  | {
      /** An operator lists the enrollment tokens. */ readonly do: "list-tokens";
      /** The bolt that gets the request. */ readonly on: string;
    }
  | {
      /** A server gets another license, chooses among those that it has, and reloads. */ readonly do: "install-license";
      /** The server. */ readonly bolt: string;
      /** How many envoys it allows. */ readonly nodes?: number;
      /** In place of `nodes`: so many more than are counted. */ readonly spare?: number;
      /** When it ends, counted from the beginning. */ readonly ends?: string;
      /** Its tier. */ readonly tier?: "free" | "community" | "commercial" | "unlimited";
      /** How the file arrives, or what is wrong with it. */ readonly file?: "genuine" | "mailed" | "unbound" | "other-machine" | "other-card" | "forged" | "foreign" | "damaged" | "absent";
      /** The other licenses of the server are deleted. */ readonly alone?: boolean;
      /** The server is hostile, and runs on a forged license. */ readonly unchecked?: boolean;
    }
  | {
      /** An operator asks what counts against a server's license. */ readonly do: "explain-license";
      /** The bolt that gets the request. */ readonly on: string;
    }
  | {
      /** An operator confirms the clock of a server, which revokes or renews what it has made in the future. */ readonly do: "trust-clock";
      /** The server. */ readonly bolt: string;
    }
  | {
      /** An operator backs a server up: its database, its server.yaml and its license. */ readonly do: "backup";
      /** The server. */ readonly bolt: string;
      /** The name of the backup. */ readonly as: string;
    }
  | {
      /** An operator stops a server, restores a backup of it, and starts it. */ readonly do: "restore";
      /** The server. */ readonly bolt: string;
      /** The name of the backup. */ readonly backup: string;
      /** Keeps the server.yaml that is there, as vigocli does if that is valid. Otherwise it counts as lost. */ readonly keep_config?: boolean;
      /** The present data cannot be read, so the restore does not keep their removals, revocations and freezes. */ readonly data_lost?: boolean;
    }
  | {
      /** An operator hands an envoy over. */ readonly do: "reassign";
      /** The bolt that gets the request. */ readonly on: string;
      /** Its hostname. */ readonly envoy: string;
      /** The bolt that serves it. */ readonly from: string;
      /** The bolt that is to serve it. */ readonly to: string;
    }
  | {
      /** An operator says which bolt a hostname belongs to. */ readonly do: "pin";
      /** The bolt that gets the request. */ readonly on: string;
      /** The hostname. */ readonly hostname: string;
      /** The bolt it belongs to; patterns decide again unless given. */ readonly to?: string;
    }
  | {
      /** An operator says that a bolt is dead; its envoys may be adopted when their agents ask. */ readonly do: "takeover";
      /** The bolt that gets the request. */ readonly on: string;
      /** The bolt that is dead. */ readonly bolt: string;
    }
  | {
      /** A standby takes over from its primary. */ readonly do: "promote";
      /** The standby. */ readonly on: string;
      /** The primary, if it stands by for several. */ readonly bolt?: string;
      /** Goes on although it has no whole copy. */ readonly without_copy?: boolean;
    }
  | {
      /** The standby's copy is replaced by a new one, whatever it has. */ readonly do: "reseed";
      /** The primary. */ readonly on: string;
    }
  | {
      /** peers.sync in server.yaml is changed, and reloaded. */ readonly do: "set-sync";
      /** The primary. */ readonly bolt: string;
      /** With one, a write is acknowledged once the standby has it. */ readonly sync: "none" | "one";
    }
  | {
      /** An operator says that a fenced bolt is back. */ readonly do: "return";
      /** The bolt that gets the request. */ readonly on: string;
      /** The bolt that is back. */ readonly bolt: string;
    }
  | {
      /** Every bolt hands over the envoys that routing would place elsewhere. */ readonly do: "rebalance";
      /** The bolt that gets the request. */ readonly on: string;
      /** How many hand-overs each bolt begins per second. */ readonly rate?: number;
    }
  | {
      /** A bolt hands all its envoys over. */ readonly do: "drain";
      /** The bolt that gets the request. */ readonly on: string;
      /** The bolt that is emptied. */ readonly bolt: string;
      /** The bolt that gets them; each goes where it belongs unless given. */ readonly to?: string;
      /** How many hand-overs begin per second. */ readonly rate?: number;
    }
  | {
      /** A drain is paused, resumed or ended. */ readonly do: "drain-order";
      /** The bolt that gets the request. */ readonly on: string;
      /** The bolt that is drained. */ readonly bolt: string;
      /** The order to the drain. */ readonly order: "pause" | "resume" | "cancel" | "activate";
    }
  | {
      /** Somebody asks how far a drain is. */ readonly do: "drain-status";
      /** The bolt that gets the request. */ readonly on: string;
      /** The bolt that is drained. */ readonly bolt: string;
    }
  | {
      /** An operator asks for the status of a drain again and again, and cuts the power as soon as it says drained. */ readonly do: "switch-off-drained";
      /** The bolt that gets the request. */ readonly on: string;
      /** The bolt that is drained. */ readonly bolt: string;
      /** When he stops asking, or switches it on again. */ readonly until: string;
    }
  | {
      /** A rebalance is stopped, or somebody asks how far it is. */ readonly do: "rebalance-order";
      /** The bolt that gets the request. */ readonly on: string;
      /** The order to the rebalance. */ readonly order: "stop" | "status";
    }
  | {
      /** Somebody asks which bolt a hostname belongs to. */ readonly do: "explain-route";
      /** The bolt that gets the request. */ readonly on: string;
      /** The hostname. */ readonly hostname: string;
    }
  | {
      /** Somebody asks for all pinned hostnames. */ readonly do: "list-pins";
      /** The bolt that gets the request. */ readonly on: string;
    }
  | {
      /** Somebody asks which bolt serves a machine. */ readonly do: "where";
      /** The bolt that gets the request. */ readonly on: string;
      /** The hostname. */ readonly hostname: string;
    }
  | {
      /** The database of a primary is compared with the copy at its standby, page by page. */ readonly do: "peer-check";
      /** The primary. */ readonly on: string;
    }
  | {
      /** Somebody changes things on machines that a policy manages. */ readonly do: "edit";
      /** Hostnames of agents, as a pattern. */ readonly envoys: string;
      /** Its id, such as `file /etc/scenario`; all unless given. */ readonly resource?: string;
    }
  | {
      /** An operator wants envoys to check in and to apply now. */ readonly do: "push";
      /** The bolt that gets the request. */ readonly on: string;
      /** All envoys of this bolt. */ readonly bolt?: string;
      /** Hostnames of agents, as a pattern. */ readonly envoys?: string;
    }
  | {
      /** A bolt publishes a policy: that of a folder, or the sample policy. */ readonly do: "publish";
      /** The bolt that gets the request. */ readonly on: string;
      /** A folder like stacks/, as seen from the scenario's file. */ readonly stacks?: string;
      /** A text that distinguishes it from other sample policies; with stacks, its message. */ readonly says?: string;
      /** Source files for the sample policy: one entry or a list, each with size, and perhaps count, name, edition. */ readonly files?: {
        /** The file is /srv/scenario/NAME, and several are NAME-1 and so on. */ readonly name?: string;
        /** Allowed: 16B to 16777216B. */ readonly size: string;
        readonly count?: number;
        /** Another edition has other bytes. */ readonly edition?: number;
      } | ReadonlyArray<{
        /** The file is /srv/scenario/NAME, and several are NAME-1 and so on. */ readonly name?: string;
        /** Allowed: 16B to 16777216B. */ readonly size: string;
        readonly count?: number;
        /** Another edition has other bytes. */ readonly edition?: number;
      }>;
      /** What this version does to machines; one or a list. Each has does (fails, cuts-off, restarts, powers-off, gets-replaced), and perhaps resource, contains, after, envoys, machines, runs, first_boot, signs_off and shows_in. */ readonly harm?: {
        /** The resource fails, cuts the machine off, has its service started in each run, or powers it off. With gets-replaced, the cloud ends the machine if that is ephemeral. */ readonly does: "fails" | "cuts-off" | "restarts" | "powers-off" | "gets-replaced";
        /** The id of the harmful resource. */ readonly resource?: string;
        /** Any state with this text is harmful, in any version. */ readonly contains?: string;
        /** How long the state is on a machine before it does harm. */ readonly after?: string;
        /** The machines that it harms, as a pattern. */ readonly envoys?: string;
        /** The share of those that it harms; the seed says which. */ readonly machines?: string;
        /** The share of the runs that it fails; only with does: fails. */ readonly runs?: string;
        /** It harms only machines that have never run a version without it. */ readonly first_boot?: boolean;
        /** Whether a machine that gets replaced signs off; true unless given. */ readonly signs_off?: boolean;
        /** The id of the resource that fails or is started, if that is another one. */ readonly shows_in?: string;
      } | ReadonlyArray<{
        /** The resource fails, cuts the machine off, has its service started in each run, or powers it off. With gets-replaced, the cloud ends the machine if that is ephemeral. */ readonly does: "fails" | "cuts-off" | "restarts" | "powers-off" | "gets-replaced";
        /** The id of the harmful resource. */ readonly resource?: string;
        /** Any state with this text is harmful, in any version. */ readonly contains?: string;
        /** How long the state is on a machine before it does harm. */ readonly after?: string;
        /** The machines that it harms, as a pattern. */ readonly envoys?: string;
        /** The share of those that it harms; the seed says which. */ readonly machines?: string;
        /** The share of the runs that it fails; only with does: fails. */ readonly runs?: string;
        /** It harms only machines that have never run a version without it. */ readonly first_boot?: boolean;
        /** Whether a machine that gets replaced signs off; true unless given. */ readonly signs_off?: boolean;
        /** The id of the resource that fails or is started, if that is another one. */ readonly shows_in?: string;
      }>;
      /** The content of rollout.vgo: waves, and perhaps bake, tolerate, budgets and guard. */ readonly plan?: {
        /** A machine goes with the first wave that takes it. Unless given: canaries, 10%, 50%, the rest. */ readonly waves?: ReadonlyArray<"rest" | {
          /** So many for each crate or value that changes. */ readonly canaries?: number;
          /** The machines whose hostnames match one of these patterns. */ readonly match?: string | ReadonlyArray<string>;
          /** This share of all machines, earlier shares included. */ readonly share?: string;
          /** All others. */ readonly rest?: true;
          /** In place of the bake of the plan. */ readonly bake?: string;
        }>;
        /** How long each machine has to stay healthy; at least two check-ins. */ readonly bake?: string;
        /** How many machines of a wave may fail without a halt: a number, or a share such as 2%. */ readonly tolerate?: number | string;
        /** Whether reboots and passing failures leave the rollout running; true unless tolerate is given. */ readonly budgets?: boolean;
        /** How long a machine may reach no bolt before it takes the version back; 10m unless given. */ readonly guard?: string;
      };
      /** As --staged: without a plan it takes canaries, 10%, 50% and the rest. */ readonly staged?: boolean;
      /** As --now: all machines get it at once, whatever its plan says. */ readonly now?: boolean;
      /** As --leave-behind: also if bolts are too old to read it. */ readonly leave_behind?: boolean;
      /** As --despite: the refusal to waive. */ readonly despite?: "BOLT_CUT_OFF" | "MACHINES_AHEAD" | "POLICY_CONFLICT" | "CHANGE_UNDONE";
    }
  | {
      /** An old version of the policy is published again, and pushed. */ readonly do: "rollback";
      /** The bolt that gets the request. */ readonly on: string;
      /** Its number. */ readonly version: string | number;
      /** With false, machines get it at their next check-in. */ readonly push?: boolean;
    }
  | {
      /** A bolt publishes a policy of several lines and crates. It is signed if authors are on there. */ readonly do: "publish-crates";
      /** The bolt that gets the request. */ readonly on: string;
      /** A text that distinguishes it from other policies. */ readonly says: string;
      /** Each has match, crates (base, web, tools, accounts, db, assets, checks, choices, team), and perhaps a port. */ readonly lines: ReadonlyArray<{
        readonly match: string;
        readonly crates?: ReadonlyArray<"base" | "web" | "tools" | "accounts" | "db" | "assets" | "checks" | "choices" | "team">;
        readonly port?: number;
      }>;
      /** The ids of resources that are left out. */ readonly without?: ReadonlyArray<string>;
      /** Each edition of the crate assets has other files. */ readonly edition?: number;
      /** Who signs: enough authors, or one too few, alone or with a stranger, a second key or an untouched one. */ readonly signed?: "enough" | "one-short" | "stranger" | "twice" | "untouched";
      /** Sends it as a proposal, which may lack signatures. */ readonly propose?: boolean;
      /** With checked, it must undo no other version. */ readonly stacks?: "checked" | "forced";
      /** Each text gives the secret of the crate db another value. */ readonly secret?: string;
      /** It comes from a git checkout, and records a commit. */ readonly commit?: boolean;
      /** It is previewed first, and confirmed this much later. */ readonly confirm?: string;
      /** What is wrong with it. */ readonly flaw?: "unknown-crate" | "no-pattern" | "path-outside" | "crate-twice" | "files-missing";
      /** What this version does to machines; one or a list. Each has does (fails, cuts-off, restarts, powers-off, gets-replaced), and perhaps resource, contains, after, envoys, machines, runs, first_boot, signs_off and shows_in. */ readonly harm?: {
        /** The resource fails, cuts the machine off, has its service started in each run, or powers it off. With gets-replaced, the cloud ends the machine if that is ephemeral. */ readonly does: "fails" | "cuts-off" | "restarts" | "powers-off" | "gets-replaced";
        /** The id of the harmful resource. */ readonly resource?: string;
        /** Any state with this text is harmful, in any version. */ readonly contains?: string;
        /** How long the state is on a machine before it does harm. */ readonly after?: string;
        /** The machines that it harms, as a pattern. */ readonly envoys?: string;
        /** The share of those that it harms; the seed says which. */ readonly machines?: string;
        /** The share of the runs that it fails; only with does: fails. */ readonly runs?: string;
        /** It harms only machines that have never run a version without it. */ readonly first_boot?: boolean;
        /** Whether a machine that gets replaced signs off; true unless given. */ readonly signs_off?: boolean;
        /** The id of the resource that fails or is started, if that is another one. */ readonly shows_in?: string;
      } | ReadonlyArray<{
        /** The resource fails, cuts the machine off, has its service started in each run, or powers it off. With gets-replaced, the cloud ends the machine if that is ephemeral. */ readonly does: "fails" | "cuts-off" | "restarts" | "powers-off" | "gets-replaced";
        /** The id of the harmful resource. */ readonly resource?: string;
        /** Any state with this text is harmful, in any version. */ readonly contains?: string;
        /** How long the state is on a machine before it does harm. */ readonly after?: string;
        /** The machines that it harms, as a pattern. */ readonly envoys?: string;
        /** The share of those that it harms; the seed says which. */ readonly machines?: string;
        /** The share of the runs that it fails; only with does: fails. */ readonly runs?: string;
        /** It harms only machines that have never run a version without it. */ readonly first_boot?: boolean;
        /** Whether a machine that gets replaced signs off; true unless given. */ readonly signs_off?: boolean;
        /** The id of the resource that fails or is started, if that is another one. */ readonly shows_in?: string;
      }>;
      /** The content of rollout.vgo: waves, and perhaps bake, tolerate, budgets and guard. */ readonly plan?: {
        /** A machine goes with the first wave that takes it. Unless given: canaries, 10%, 50%, the rest. */ readonly waves?: ReadonlyArray<"rest" | {
          /** So many for each crate or value that changes. */ readonly canaries?: number;
          /** The machines whose hostnames match one of these patterns. */ readonly match?: string | ReadonlyArray<string>;
          /** This share of all machines, earlier shares included. */ readonly share?: string;
          /** All others. */ readonly rest?: true;
          /** In place of the bake of the plan. */ readonly bake?: string;
        }>;
        /** How long each machine has to stay healthy; at least two check-ins. */ readonly bake?: string;
        /** How many machines of a wave may fail without a halt: a number, or a share such as 2%. */ readonly tolerate?: number | string;
        /** Whether reboots and passing failures leave the rollout running; true unless tolerate is given. */ readonly budgets?: boolean;
        /** How long a machine may reach no bolt before it takes the version back; 10m unless given. */ readonly guard?: string;
      };
      /** As --staged: without a plan it takes canaries, 10%, 50% and the rest. */ readonly staged?: boolean;
      /** As --now: all machines get it at once, whatever its plan says. */ readonly now?: boolean;
      /** As --leave-behind: also if bolts are too old to read it. */ readonly leave_behind?: boolean;
      /** As --despite: the refusal to waive. */ readonly despite?: "BOLT_CUT_OFF" | "MACHINES_AHEAD" | "POLICY_CONFLICT" | "CHANGE_UNDONE";
    }
  | {
      /** An operator reads the history, and rolls back by some versions. That is signed if authors are on there. */ readonly do: "roll-back-by";
      /** The bolt that gets the request. */ readonly on: string;
      /** How far back. */ readonly versions: number;
      /** Names the version by the beginning of its row. */ readonly row?: boolean;
      /** With false, machines get it at their next check-in. */ readonly push?: boolean;
    }
  | {
      /** An operator has a machine make a dry run of a policy that is not published. */ readonly do: "try-policy";
      /** The bolt that gets the request. */ readonly on: string;
      /** The first of these is asked. */ readonly envoys: string;
      /** A text that distinguishes it from other policies. */ readonly says: string;
      /** Each has match, crates (base, web, tools, accounts, db, assets, checks, choices, team), and perhaps a port. */ readonly lines: ReadonlyArray<{
        readonly match: string;
        readonly crates?: ReadonlyArray<"base" | "web" | "tools" | "accounts" | "db" | "assets" | "checks" | "choices" | "team">;
        readonly port?: number;
      }>;
      /** The ids of resources that are left out. */ readonly without?: ReadonlyArray<string>;
      /** Each edition of the crate assets has other files. */ readonly edition?: number;
      /** Who signs: enough authors, or one too few, alone or with a stranger, a second key or an untouched one. */ readonly signed?: "enough" | "one-short" | "stranger" | "twice" | "untouched";
      /** Uses the signatures of the last such dry run. */ readonly again?: boolean;
    }
  | {
      /** Root on machines asks their bolts for the catalog of a version, as `vigo run --dry-run` does. */ readonly do: "try-version";
      /** Hostnames of agents, as a pattern. */ readonly envoys: string;
      /** Its number; the live one unless given. */ readonly version?: string | number;
    }
  | {
      /** Machines ask a bolt for a file of the crate assets, whether their policy names it or not. */ readonly do: "ask-file";
      /** The bolt that gets the request. */ readonly on: string;
      /** Hostnames of agents, as a pattern. */ readonly envoys: string;
      /** Each edition of the crate assets has other files. */ readonly edition?: number;
    }
  | {
      /** The stored files of policies vanish from the disk of a running bolt. */ readonly do: "lose-files";
      /** The bolt that loses them. */ readonly bolt: string;
    }
  | {
      /** An operator asks about the published policies. */ readonly do: "ask-config";
      /** The bolt that gets the request. */ readonly on: string;
      /** The question. */ readonly what: "status" | "history" | "diff" | "export" | "authors";
      /** For diff and export. */ readonly version?: string | number;
    }
  | {
      /** An operator fills the stacks/ of a server from a version. */ readonly do: "pull";
      /** The bolt that gets the request. */ readonly on: string;
      /** Its number; the live one unless given. */ readonly version?: string | number;
      /** How long writing the files takes. */ readonly takes?: string;
    }
  | {
      /** An operator pushes envoys by their hostnames. */ readonly do: "push-names";
      /** The bolt that gets the request. */ readonly on: string;
      /** The hostnames, known or not. */ readonly names: ReadonlyArray<string>;
    }
  | {
      /** An operator reads the status of the rollout. */ readonly do: "rollout-status";
      /** The bolt that gets the request. */ readonly on: string;
    }
  | {
      /** An operator halts the rollout. */ readonly do: "rollout-halt";
      /** The bolt that gets the request. */ readonly on: string;
      /** What others are told. */ readonly reason?: string;
    }
  | {
      /** An operator has the rollout go on in spite of its halts. */ readonly do: "rollout-resume";
      /** The bolt that gets the request. */ readonly on: string;
    }
  | {
      /** An operator has the rollout go on without a bolt. */ readonly do: "rollout-skip";
      /** The bolt that gets the request. */ readonly on: string;
      /** The bolt that nobody is to wait for. */ readonly bolt: string;
      /** As --despite: the refusal to waive. */ readonly despite?: "BOLT_CUT_OFF";
    }
  | {
      /** An operator rolls back to the base of the rollout. That is signed if authors are on there. */ readonly do: "rollout-abort";
      /** The bolt that gets the request. */ readonly on: string;
    }
  | {
      /** An operator does what the status of the rollout tells him: he ends a halt, goes on without a bolt that is off, and publishes again for other canaries. He waits for silent machines that are running. */ readonly do: "tend-rollout";
      /** The bolt that gets the request. */ readonly on: string;
      /** What he does about a halt. */ readonly halted?: "resume" | "abort";
    }
  | {
      /** An operator freezes machines, so that they get no new version. */ readonly do: "freeze";
      /** The bolt that gets the request. */ readonly on: string;
      /** Hostnames of agents, as a pattern. */ readonly pattern?: string;
      /** What others are told. */ readonly reason?: string;
      /** How long; else until it is ended. */ readonly for?: string;
    }
  | {
      /** An operator ends freezes. */ readonly do: "unfreeze";
      /** The bolt that gets the request. */ readonly on: string;
      /** Only those with this very pattern; else all. */ readonly pattern?: string;
    }
  | {
      /** An operator holds a machine, so that it makes no run. */ readonly do: "hold";
      /** The bolt that gets the request. */ readonly on: string;
      /** The hostname of a machine. */ readonly envoy: string;
      /** What others are told. */ readonly reason?: string;
      /** How long. */ readonly for?: string;
    }
  | {
      /** An operator ends the holds that were ordered for a machine. */ readonly do: "release";
      /** The bolt that gets the request. */ readonly on: string;
      /** The hostname of a machine. */ readonly envoy: string;
    }
  | {
      /** Somebody runs vigo hold on machines. */ readonly do: "vigo-hold";
      /** Hostnames of agents, as a pattern. */ readonly envoys: string;
      /** What others are told. */ readonly reason?: string;
      /** How long. */ readonly for?: string;
    }
  | {
      /** Somebody runs vigo release on machines. */ readonly do: "vigo-release";
      /** Hostnames of agents, as a pattern. */ readonly envoys: string;
    }
  | {
      /** Authors sign a new list, and the live policy under it. That turns signing on, changes it, or turns it off. */ readonly do: "set-authors";
      /** The bolt that gets the request. */ readonly on: string;
      /** The keys of the list; anna-2 is a second key of anna. */ readonly keys: ReadonlyArray<"anna" | "anna-2" | "bob" | "carol" | "dan" | "erin">;
      /** How many authors have to sign; 0 turns signing off. */ readonly need: number;
      /** Who signs: enough authors, or one too few, alone or with a stranger, a second key or an untouched one. */ readonly old?: "enough" | "one-short" | "stranger" | "twice" | "untouched";
      /** Who signs: enough authors, or one too few, alone or with a stranger, a second key or an untouched one. */ readonly new?: "enough" | "one-short" | "stranger" | "twice" | "untouched";
      /** Sends it as a proposal, which may lack signatures. */ readonly propose?: boolean;
      /** The list follows no other, as after the loss of all keys. */ readonly anew?: boolean;
    }
  | {
      /** The authors who are missing sign the newest proposal, whether it still waits or not. */ readonly do: "sign-proposal";
      /** The bolt that gets the request. */ readonly on: string;
    }
  | {
      /** Authors join two lists that were signed side by side. The terms of this bolt's list stay. */ readonly do: "merge-authors";
      /** The bolt that gets the request. */ readonly on: string;
    }
  | {
      /** Somebody publishes an earlier version again, with the signatures that it had. */ readonly do: "replay-release";
      /** The bolt that gets the request. */ readonly on: string;
      /** Its number. */ readonly version: number;
    }
  | {
      /** An owner gives a bolt the pin of the last release that was confirmed. */ readonly do: "reset-authors";
      /** The bolt that gets the request. */ readonly on: string;
    }
  | {
      /** Root gives machines the pin of the last release that was confirmed, and restarts their agents. */ readonly do: "pin-authors";
      /** Hostnames of agents, as a pattern. */ readonly envoys: string;
    }
  | {
      /** A bolt in other hands answers the next check-in of machines that have authors with a policy of its own. */ readonly do: "forge-policy";
      /** Hostnames of agents, as a pattern. */ readonly envoys: string;
      /** What is wrong with its signatures. */ readonly offer: "unsigned" | "one-short" | "stranger" | "twice" | "untouched" | "older" | "other-machine" | "other-catalog" | "other-signatures" | "dry-run" | "other-fleet" | "own-list" | "list-one-short" | "off";
    }
  | {
      /** Servers get another version, with its archive of the agent. Those that run are restarted. */ readonly do: "install-servers";
      /** The servers. */ readonly bolts: string | ReadonlyArray<string>;
      /** Such as 0.2.0. */ readonly version: string;
    }
  | {
      /** Agents get another version by hand, in place of 0.1.0. Those that run are restarted. */ readonly do: "install-agents";
      /** Hostnames of agents, as a pattern. */ readonly envoys: string;
      /** Such as 0.2.0. */ readonly version: string;
      /** How their upgrades go. */ readonly upgrade?: "works" | "fails" | "hangs" | "boasts" | "is a package" | "has no archive";
      /** How long the first run of a new agent takes. */ readonly trial?: string;
    }
  | {
      /** Servers and agents of an earlier release get the current build. With `on`, an operator orders the upgrade of each of these agents instead, all at once. */ readonly do: "upgrade";
      /** The servers. One that runs is stopped, and started again. */ readonly bolts?: string | ReadonlyArray<string>;
      /** Hostnames of agents, as a pattern. */ readonly envoys?: string;
      /** How long a server is down for it. */ readonly takes?: string;
      /** All servers and agents at once, and the machines that enroll later. */ readonly all?: boolean;
      /** The bolt that gets the request. */ readonly on?: string;
      /** The bolt that is to upgrade them; the owner of each unless given. */ readonly bolt?: string;
      /** The hostname in the order; that of each unless given. */ readonly named?: string;
      /** How the authors of each machine sign it; not unless given. */ readonly signed?: "rightly" | "by too few" | "for other machines" | "for another program" | "under another list";
    }
  | {
      /** Servers and agents go back to the last release, on the same data. */ readonly do: "downgrade";
      /** The servers. One that runs is stopped, and started again. */ readonly bolts?: string | ReadonlyArray<string>;
      /** Hostnames of agents, as a pattern. */ readonly envoys?: string;
      /** How long a server is down for it. */ readonly takes?: string;
      /** That release. A later build then refuses the scenario, and does not take another. */ readonly release?: "0.7.0";
    }
  | {
      /** Somebody asks how the upgrades of a bolt's agents have gone. */ readonly do: "list-upgrades";
      /** The bolt that gets the request. */ readonly on: string;
      /** The bolt that upgrades them. */ readonly bolt: string;
    }
  | {
      /** Somebody reads the checks of a server. The answer is the worst result. */ readonly do: "doctor";
      /** The bolt that gets the request. */ readonly on: string;
      /** Only this check, such as `peer b2`. */ readonly check?: string;
    }
  | {
      /** Every bolt is asked how it sees the others. */ readonly do: "all-views";
      /** The bolt that gets the request. */ readonly on: string;
    }
  | {
      /** Somebody asks about one bolt. */ readonly do: "show-bolt";
      /** The bolt that gets the request. */ readonly on: string;
      /** The bolt to show. */ readonly bolt: string;
    }
  | {
      /** Somebody asks what odd things a bolt has seen. */ readonly do: "evidence";
      /** The bolt that gets the request. */ readonly on: string;
      /** Only those about this bolt. */ readonly bolt?: string;
      /** How many at most. */ readonly limit?: number;
    }
  | {
      /** Somebody asks for all envoys. */ readonly do: "list-envoys";
      /** The bolt that gets the request. */ readonly on: string;
      /** From its copies, or by asking every bolt. */ readonly source?: "local" | "fanout";
    }
  | {
      /** Every member is asked for all envoys at one vector, both ways; the answers have to agree. */ readonly do: "compare-answers";
      /** The bolt that gives the vector. */ readonly on: string;
      /** How that bolt gets the vector. */ readonly source?: "local" | "fanout";
    }
  | {
      /** The rosters of all reachable bolts are compared. */ readonly do: "verify";
      /** The bolt that gets the request. */ readonly on: string;
    }
  | {
      /** Somebody reads a list of envoys, page by page. */ readonly do: "read-envoys";
      /** The bolt that gets the request. */ readonly on: string;
      /** Only this bolt, by any name, also an unknown one. */ readonly of?: string;
      /** Only hostnames that fit this pattern. */ readonly hostname?: string;
      /** Only envoys with this status, or one of these. */ readonly status?: "no-data" | "converged" | "degraded" | "failed" | ReadonlyArray<"no-data" | "converged" | "degraded" | "failed">;
      /** Only envoys that are pending, for example. */ readonly policy_state?: "applied" | "pending" | "no-policy" | "unknown" | "waiting";
      /** Only envoys with this drift. */ readonly drift?: "none" | "changed" | "diverged";
      /** Only envoys that are online, or offline. */ readonly reachability?: "online" | "offline";
      /** Only envoys that are misplaced, or are not. */ readonly misplaced?: boolean;
      /** Only envoys that last ran this version. */ readonly policy?: number;
      /** Only envoys whose facts fit these conditions, such as `release=12 kernel<6.1.0-30`. */ readonly fact?: string;
      /** A vector; `earlier` is that of the last count-envoys. */ readonly vector?: string;
      /** The order of the list. */ readonly sort?: "hostname" | "status" | "drift" | "reachability" | "policy" | "last-run";
      /** Reverses the order. */ readonly descending?: boolean;
      /** The row at which the first page begins, from 0. */ readonly offset?: number;
      /** From its copies, or by asking every bolt. */ readonly source?: "local" | "fanout";
      /** The greatest age of a copy. */ readonly max_age?: string;
      /** No copy of a stale bolt is enough. */ readonly fresh?: boolean;
      /** The size of a page. */ readonly limit?: number;
      /** The most pages that are read. */ readonly pages?: number;
      /** The bolts that are asked for the later pages, in turn; `on` unless given. */ readonly via?: string | ReadonlyArray<string>;
      /** The time between two pages. */ readonly gap?: string;
      /** A cursor for the first page; `earlier` is the last that any list gave. */ readonly cursor?: string;
    }
  | {
      /** Somebody counts envoys, and keeps the vector of the answer. */ readonly do: "count-envoys";
      /** The bolt that gets the request. */ readonly on: string;
      /** Only this bolt, by any name, also an unknown one. */ readonly of?: string;
      /** Only hostnames that fit this pattern. */ readonly hostname?: string;
      /** Only envoys with this status, or one of these. */ readonly status?: "no-data" | "converged" | "degraded" | "failed" | ReadonlyArray<"no-data" | "converged" | "degraded" | "failed">;
      /** Only envoys that are pending, for example. */ readonly policy_state?: "applied" | "pending" | "no-policy" | "unknown" | "waiting";
      /** Only envoys with this drift. */ readonly drift?: "none" | "changed" | "diverged";
      /** Only envoys that are online, or offline. */ readonly reachability?: "online" | "offline";
      /** Only envoys that are misplaced, or are not. */ readonly misplaced?: boolean;
      /** Only envoys that last ran this version. */ readonly policy?: number;
      /** Only envoys whose facts fit these conditions, such as `release=12 kernel<6.1.0-30`. */ readonly fact?: string;
      /** A vector; `earlier` is that of the last count-envoys. */ readonly vector?: string;
      /** Also counts by these facts. */ readonly by_facts?: ReadonlyArray<"system" | "release" | "codename" | "kernel" | "architecture" | "processors" | "memory_mb" | "virtualization" | "reboot_due">;
    }
  | {
      /** Somebody asks for one envoy. */ readonly do: "show-envoy";
      /** The bolt that gets the request. */ readonly on: string;
      /** Any hostname, also an unknown one. */ readonly machine: string;
      /** Asks by so many digits of that machine's key instead. */ readonly digits?: number;
      /** From its copies, or by asking every bolt. */ readonly source?: "local" | "fanout";
      /** The greatest age of a copy. */ readonly max_age?: string;
      /** No copy of a stale bolt is enough. */ readonly fresh?: boolean;
    }
  | {
      /** Somebody reads a list of runs, page by page. */ readonly do: "read-runs";
      /** The bolt that gets the request. */ readonly on: string;
      /** Only this bolt, by any name, also an unknown one. */ readonly of?: string;
      /** Only the runs of this hostname. */ readonly machine?: string;
      /** Asks by so many digits of that machine's key instead. */ readonly digits?: number;
      /** Only runs with this number. */ readonly number?: number;
      /** Only runs with this status. */ readonly status?: "no-data" | "converged" | "degraded" | "failed";
      /** Only what happened from then on. */ readonly since?: string;
      /** Only what happened before then. */ readonly before?: string;
      /** The size of a page. */ readonly limit?: number;
      /** The most pages that are read. */ readonly pages?: number;
      /** The bolts that are asked for the later pages, in turn; `on` unless given. */ readonly via?: string | ReadonlyArray<string>;
      /** The time between two pages. */ readonly gap?: string;
      /** A cursor for the first page; `earlier` is the last that any list gave. */ readonly cursor?: string;
    }
  | {
      /** Somebody asks for one run of an envoy. */ readonly do: "show-run";
      /** The bolt that gets the request. */ readonly on: string;
      /** Any hostname, also an unknown one. */ readonly machine: string;
      /** Asks by so many digits of that machine's key instead. */ readonly digits?: number;
      /** Its number; the newest unless given. */ readonly number?: number;
    }
  | {
      /** Somebody asks which resources fail. */ readonly do: "read-failures";
      /** The bolt that gets the request. */ readonly on: string;
    }
  | {
      /** Somebody reads the journals, page by page. */ readonly do: "read-journal";
      /** The bolt that gets the request. */ readonly on: string;
      /** Only this bolt, by any name, also an unknown one. */ readonly of?: string;
      /** Only entries of this kind. */ readonly kind?: "order" | "event";
      /** Only the orders of this name; that of the operator is `operator`. */ readonly actor?: string;
      /** Only entries with this verb. */ readonly verb?: string;
      /** Only orders with this result. */ readonly result?: string;
      /** The oldest first. */ readonly forward?: boolean;
      /** The oldest first, and after the last page what is new. */ readonly follow?: boolean;
      /** Only what happened from then on. */ readonly since?: string;
      /** Only what happened before then. */ readonly before?: string;
      /** The size of a page. */ readonly limit?: number;
      /** The most pages that are read. */ readonly pages?: number;
      /** The bolts that are asked for the later pages, in turn; `on` unless given. */ readonly via?: string | ReadonlyArray<string>;
      /** The time between two pages. */ readonly gap?: string;
      /** A cursor for the first page; `earlier` is the last that any list gave. */ readonly cursor?: string;
    }
  | {
      /** Somebody has the journals verified. */ readonly do: "verify-journals";
      /** The bolt that gets the request. */ readonly on: string;
      /** Only this bolt, by any name, also an unknown one. */ readonly of?: string;
      /** Passes over earlier breaks. */ readonly since?: string;
    }
  | {
      /** Somebody signs in at the pages, which only the journal notes. */ readonly do: "sign-in";
      /** The bolt that gets the request. */ readonly on: string;
      /** The role of the token. */ readonly role?: "metrics" | "viewer" | "operator" | "enroller" | "publisher" | "owner";
      /** How often. */ readonly times?: number;
    }
  | {
      /** An owner has the other bolts end the sign-ins of a person. */ readonly do: "end-sign-ins";
      /** The bolt that gets the request. */ readonly on: string;
    }
  | {
      /** A bolt relays the order of somebody with this role; the bolt that is to carry it out checks the role. */ readonly do: "order-as";
      /** The bolt that gets the request. */ readonly on: string;
      /** The other bolt, which the order is about. */ readonly bolt: string;
      /** The role. */ readonly role: "metrics" | "viewer" | "operator" | "enroller" | "publisher" | "owner";
      /** The order. */ readonly order: "activate" | "resume" | "push" | "return";
    }
  | {
      /** Somebody with root changes the journal on a server's disk. Servers of a pair are left alone. */ readonly do: "tamper-journal";
      /** The server. */ readonly bolt: string;
      /** Changes an entry, also its hash, deletes all up to it, or writes the whole chain anew. */ readonly how: "edit" | "rehash" | "behead" | "forge";
      /** Which entry, from 0, and round again after the last. */ readonly entry?: number;
    }
  | {
      /** Machines get other facts, as by an upgrade or a reboot. Until then each is a Debian 12 on amd64. */ readonly do: "set-facts";
      /** Hostnames of agents, as a pattern. */ readonly envoys: string;
      /** The facts that change, such as `{release: "13", reboot_due: true}`. */ readonly facts: { readonly [Name in "system" | "release" | "codename" | "kernel" | "architecture" | "processors" | "memory_mb" | "addresses" | "virtualization" | "reboot_due" | "address" | "nodename" | "family" | "major"]?: string | number | boolean };
    }
  | {
      /** An operator reads the status of every server, and does what the manual says about each problem. */ readonly do: "repair";
      /** Also ends every drain. */ readonly activate?: boolean;
    }
  | {
      /** An operator gives the order that the last refusal with such advice named as the next step. */ readonly do: "follow-advice";
    }
  | {
      /** An operator has a server read its database and its copies from the disk, without waiting for its own turn. */ readonly do: "check-database";
      /** The bolt that gets the request. */ readonly on: string;
    }
  | {
      /** An operator goes on without the writes and records that a server's disk or a restore has lost. */ readonly do: "accept-loss";
      /** The bolt that gets the request. */ readonly on: string;
    }
  | {
      /** The removals of machines that were ordered at a removed bolt after a cut are undone, as `--cut` does. */ readonly do: "undo-removals";
      /** The bolt that gets the request. */ readonly on: string;
      /** The removed bolt. */ readonly bolt: string;
      /** A mark; removals after it are undone. */ readonly cut: string;
      /** Undoes those of this last span of time instead. */ readonly within?: string;
    }
  | {
      /** An operator shuts out an ephemeral machine for good, by its name: the first one that matches. */ readonly do: "ban";
      /** The bolt that gets the request. */ readonly on: string;
      /** Hostnames of agents, as a pattern. */ readonly envoys: string;
    }
  | {
      /** The intervals in server.yaml are changed and reloaded, or put back if the reload is refused. */ readonly do: "set-intervals";
      /** The server. */ readonly bolt: string;
      /** Interval of heartbeats. */ readonly tier1?: string;
      /** Interval of audits. */ readonly tier2?: string;
    }
  | {
      /** A server records its inputs from its next start on, as with --record. They are replayed at the end. */ readonly do: "record";
      /** The server. */ readonly bolt: string;
    }
);

/** Something that breaks. */
export type Fault = {
  /** When it begins. */ readonly at: string;
} & (
  | {
      /** Bolts reach only those of their own group. */ readonly fault: "partition";
      /** When it ends; never unless given. */ readonly until?: string;
      /** Bolts that still reach each other, group by group; a bolt in no group reaches all. */ readonly groups: ReadonlyArray<ReadonlyArray<string>>;
    }
  | {
      /** These bolts reach nobody and nobody reaches them. */ readonly fault: "isolate";
      /** When it ends; never unless given. */ readonly until?: string;
      /** The bolts that are cut off. */ readonly bolts: string | ReadonlyArray<string>;
    }
  | {
      /** Messages from some bolts to others are lost; the other direction works. */ readonly fault: "one-way";
      /** When it ends; never unless given. */ readonly until?: string;
      /** Senders. */ readonly from: string | ReadonlyArray<string>;
      /** Bolts that receive nothing from them. */ readonly to: string | ReadonlyArray<string>;
    }
  | {
      /** Two groups that reach each other only through one bolt. */ readonly fault: "bridge";
      /** When it ends; never unless given. */ readonly until?: string;
      /** Bolts that still reach each other, group by group; a bolt in no group reaches all. */ readonly groups: ReadonlyArray<ReadonlyArray<string>>;
      /** The bridge. */ readonly by: string;
    }
  | {
      /** Each of these bolts reaches only its two neighbors among them; the last is next to the first. */ readonly fault: "ring";
      /** When it ends; never unless given. */ readonly until?: string;
      /** The bolts, in their order; `all` stands for b1, b2, ... */ readonly bolts: string | ReadonlyArray<string>;
    }
  | {
      /** A partition that comes and goes. */ readonly fault: "flapping";
      /** When it ends. */ readonly until: string;
      /** Bolts that still reach each other, group by group; a bolt in no group reaches all. */ readonly groups: ReadonlyArray<ReadonlyArray<string>>;
      /** How long each state lasts. */ readonly every: string;
    }
  | {
      /** Bolts are cut off one by one and come back in another order. */ readonly fault: "swizzle";
      /** When all are back. */ readonly until: string;
      /** The bolts. */ readonly bolts: string | ReadonlyArray<string>;
    }
  | {
      /** Multicast gets through nowhere, or not on these links; streams work. */ readonly fault: "multicast-cut";
      /** When it ends; never unless given. */ readonly until?: string;
      /** Only from these bolts. */ readonly from?: string | ReadonlyArray<string>;
      /** Only to these bolts. */ readonly to?: string | ReadonlyArray<string>;
    }
  | {
      /** Streams get through nowhere, or not on these links; multicast works. */ readonly fault: "stream-cut";
      /** When it ends; never unless given. */ readonly until?: string;
      /** Only from these bolts. */ readonly from?: string | ReadonlyArray<string>;
      /** Only to these bolts. */ readonly to?: string | ReadonlyArray<string>;
    }
  | {
      /** Datagrams are lost and segments of streams sent again. */ readonly fault: "loss";
      /** When it ends; never unless given. */ readonly until?: string;
      /** How often. */ readonly share: string;
      /** How many more datagrams are lost after a lost one. */ readonly burst?: number;
      /** Leaves streams alone. */ readonly only?: "multicast";
      /** Only from these bolts. */ readonly from?: string | ReadonlyArray<string>;
      /** Only to these bolts. */ readonly to?: string | ReadonlyArray<string>;
    }
  | {
      /** Everything takes longer. */ readonly fault: "delay";
      /** When it ends; never unless given. */ readonly until?: string;
      /** How much longer. */ readonly by: string;
      /** Only from these bolts. */ readonly from?: string | ReadonlyArray<string>;
      /** Only to these bolts. */ readonly to?: string | ReadonlyArray<string>;
    }
  | {
      /** Datagrams arrive twice. */ readonly fault: "duplicate";
      /** When it ends; never unless given. */ readonly until?: string;
      /** How often. */ readonly share: string;
      /** Only from these bolts. */ readonly from?: string | ReadonlyArray<string>;
      /** Only to these bolts. */ readonly to?: string | ReadonlyArray<string>;
    }
  | {
      /** Datagrams overtake each other. */ readonly fault: "reorder";
      /** When it ends; never unless given. */ readonly until?: string;
      /** How often. */ readonly share: string;
      /** The longest delay. */ readonly by: string;
      /** Only from these bolts. */ readonly from?: string | ReadonlyArray<string>;
      /** Only to these bolts. */ readonly to?: string | ReadonlyArray<string>;
    }
  | {
      /** One bit of a datagram flips. */ readonly fault: "corrupt";
      /** When it ends; never unless given. */ readonly until?: string;
      /** How often. */ readonly share: string;
      /** Only from these bolts. */ readonly from?: string | ReadonlyArray<string>;
      /** Only to these bolts. */ readonly to?: string | ReadonlyArray<string>;
    }
  | {
      /** One bit flips in messages on streams, between bolts and to and from agents. */ readonly fault: "stream-corrupt";
      /** When it ends; never unless given. */ readonly until?: string;
      /** How often. */ readonly share: string;
      /** On the network TLS ends the connection; from bad memory the bytes reach the decoder. */ readonly where?: "network" | "memory";
      /** Only from these bolts. */ readonly from?: string | ReadonlyArray<string>;
      /** Only to these bolts. */ readonly to?: string | ReadonlyArray<string>;
    }
  | {
      /** Who connects to a server's address reaches something else, as by a stale name or a shared IP. */ readonly fault: "misdirect";
      /** When it ends; never unless given. */ readonly until?: string;
      /** The server whose address it is. It can still connect to others. */ readonly bolt: string;
      /** The server that answers there; unless given, something that is no bolt. */ readonly to?: string;
    }
  | {
      /** Datagrams above a size are dropped. */ readonly fault: "mtu";
      /** When it ends; never unless given. */ readonly until?: string;
      /** The largest that passes. */ readonly bytes: number;
      /** Only from these bolts. */ readonly from?: string | ReadonlyArray<string>;
      /** Only to these bolts. */ readonly to?: string | ReadonlyArray<string>;
    }
  | {
      /** The process dies; some of its unsynced writes may survive. */ readonly fault: "crash";
      /** When it ends; never unless given. */ readonly until?: string;
      /** The bolt with the fault. */ readonly bolt: string;
    }
  | {
      /** The machine dies without closing its connections. */ readonly fault: "power-cut";
      /** When it ends; never unless given. */ readonly until?: string;
      /** The bolt with the fault. */ readonly bolt: string;
    }
  | {
      /** The process dies between two effects, counted from here. */ readonly fault: "crash-at-effect";
      /** When it ends; never unless given. */ readonly until?: string;
      /** The bolt with the fault. */ readonly bolt: string;
      /** Effects that still happen. */ readonly number: number;
    }
  | {
      /** The process dies at a moment of its next write of such a row. */ readonly fault: "crash-at-write";
      /** When it ends; never unless given. */ readonly until?: string;
      /** The bolt with the fault. */ readonly bolt: string;
      /** The moment of the write. */ readonly moment: "before-write" | "before-sync" | "after-sync";
      /** The kind of row. */ readonly row?: "any" | "genesis" | "mint" | "revoke" | "admit" | "claim" | "leave" | "remove" | "policy";
    }
  | {
      /** The process dies and starts again, over and over. */ readonly fault: "crash-loop";
      /** When it stays up. */ readonly until: string;
      /** The bolt with the fault. */ readonly bolt: string;
      /** The time from each start to the next crash. */ readonly every: string;
    }
  | {
      /** The process dies and starts again at once. */ readonly fault: "restart";
      /** The bolt with the fault. */ readonly bolt: string;
    }
  | {
      /** The process shuts down in order, as on SIGTERM. */ readonly fault: "stop";
      /** When it ends; never unless given. */ readonly until?: string;
      /** The bolt with the fault. */ readonly bolt: string;
    }
  | {
      /** The process is suspended, as by SIGSTOP, and continues later. */ readonly fault: "pause";
      /** When it ends; never unless given. */ readonly until?: string;
      /** The bolt with the fault. */ readonly bolt: string;
    }
  | {
      /** The process is short of processor time, so all its work takes longer. */ readonly fault: "slow";
      /** When it ends; never unless given. */ readonly until?: string;
      /** The bolt with the fault. */ readonly bolt: string;
      /** The share of its speed that is left, such as 1%. */ readonly speed: string;
    }
  | {
      /** Writes fail because the disk is full. */ readonly fault: "disk-full";
      /** When it ends; never unless given. */ readonly until?: string;
      /** The bolt with the fault. */ readonly bolt: string;
    }
  | {
      /** Writes fail because the disk is read-only. */ readonly fault: "disk-read-only";
      /** When it ends; never unless given. */ readonly until?: string;
      /** The bolt with the fault. */ readonly bolt: string;
    }
  | {
      /** Syncs fail. */ readonly fault: "disk-fsync";
      /** When it ends; never unless given. */ readonly until?: string;
      /** The bolt with the fault. */ readonly bolt: string;
    }
  | {
      /** Every sync takes longer. */ readonly fault: "disk-slow";
      /** When it ends; never unless given. */ readonly until?: string;
      /** The bolt with the fault. */ readonly bolt: string;
      /** How much longer. */ readonly by: string;
    }
  | {
      /** Copies the disk, for later. */ readonly fault: "keep-image";
      /** The bolt with the fault. */ readonly bolt: string;
      /** The name of the copy. */ readonly as: string;
    }
  | {
      /** The machine starts from an old copy of its disk. */ readonly fault: "old-image";
      /** The bolt with the fault. */ readonly bolt: string;
      /** The copy. */ readonly image: string;
      /** The server is told, as after vigocli backup restore; a snapshot leaves no notice. */ readonly notice?: boolean;
      /** It keeps the removals and revocations of its database, if that can be read. Only in the simulator. */ readonly keeps_removals?: boolean;
    }
  | {
      /** The disk is empty; the key is kept. */ readonly fault: "wipe";
      /** The bolt with the fault. */ readonly bolt: string;
    }
  | {
      /** The machine dies with its database and the copies that it keeps; the key is kept. */ readonly fault: "lose-disk";
      /** When it starts with an empty disk; at once unless given. */ readonly until?: string;
      /** The bolt with the fault. */ readonly bolt: string;
    }
  | {
      /** A standby has room for its own writes, but not for its copies. */ readonly fault: "copy-full";
      /** When it ends; never unless given. */ readonly until?: string;
      /** The bolt with the fault. */ readonly bolt: string;
    }
  | {
      /** A standby starts with old copies; its own database stays. */ readonly fault: "copy-old-image";
      /** The bolt with the fault. */ readonly bolt: string;
      /** The name that keep-image gave the copy of its disk. */ readonly image: string;
    }
  | {
      /** A member turns hostile and writes many rows at once. */ readonly fault: "flood";
      /** The bolt with the fault. */ readonly bolt: string;
      /** How many. */ readonly rows: number;
    }
  | {
      /** A second machine with the same key and disk starts. */ readonly fault: "clone";
      /** The bolt with the fault. */ readonly bolt: string;
      /** The name of the second machine. */ readonly as: string;
    }
  | {
      /** A stranger with the stolen key and an old disk starts elsewhere. */ readonly fault: "thief";
      /** The bolt with the fault. */ readonly bolt: string;
      /** The copy of the disk that was stolen. */ readonly image: string;
      /** The name of the thief's machine. */ readonly as: string;
    }
  | {
      /** The wall clock jumps. */ readonly fault: "clock-jump";
      /** The bolt with the fault. */ readonly bolt: string;
      /** How far; a negative duration jumps back. */ readonly by: string;
    }
  | {
      /** The clock runs fast or slow. */ readonly fault: "clock-drift";
      /** When it ends; never unless given. */ readonly until?: string;
      /** The bolt with the fault. */ readonly bolt: string;
      /** Millionths faster; slower when below zero. */ readonly ppm: number;
    }
  | {
      /** The wall clock stands still. */ readonly fault: "clock-freeze";
      /** When it ends; never unless given. */ readonly until?: string;
      /** The bolt with the fault. */ readonly bolt: string;
    }
  | {
      /** The agents die; their disks stay. */ readonly fault: "agent-crash";
      /** When it ends; never unless given. */ readonly until?: string;
      /** Hostnames of agents, as a pattern. */ readonly envoys: string;
    }
  | {
      /** The machines shut down; ephemeral ones sign off first. */ readonly fault: "agent-leave";
      /** When it ends; never unless given. */ readonly until?: string;
      /** Hostnames of agents, as a pattern. */ readonly envoys: string;
    }
  | {
      /** The agents die and start, all in one moment. */ readonly fault: "agent-restart";
      /** Hostnames of agents, as a pattern. */ readonly envoys: string;
    }
  | {
      /** The agents die and start again, over and over. */ readonly fault: "agent-crash-loop";
      /** When they stay up. */ readonly until: string;
      /** Hostnames of agents, as a pattern. */ readonly envoys: string;
      /** The time from each start to the next crash. */ readonly every: string;
    }
  | {
      /** Each machine gets a clone with the same key and disk. */ readonly fault: "agent-clone";
      /** When the second machines are switched off; never unless given. */ readonly until?: string;
      /** Hostnames of agents, as a pattern. */ readonly envoys: string;
    }
  | {
      /** The machines get another hostname and restart; key and disk stay. */ readonly fault: "agent-rename";
      /** Hostnames of agents, as a pattern. */ readonly envoys: string;
      /** The new hostname of each; {n} counts from 1. */ readonly to: string;
    }
  | {
      /** These agents ignore redirects and go on as before. */ readonly fault: "agent-deaf";
      /** When it ends; never unless given. */ readonly until?: string;
      /** Hostnames of agents, as a pattern. */ readonly envoys: string;
    }
  | {
      /** These agents take longer for each run, and to read each answer. */ readonly fault: "agent-slow";
      /** When it ends; never unless given. */ readonly until?: string;
      /** Hostnames of agents, as a pattern. */ readonly envoys: string;
      /** How much longer; after 10s they give a request up. */ readonly by: string;
    }
  | {
      /** Copies the disks of these agents, for later. */ readonly fault: "agent-keep-image";
      /** Hostnames of agents, as a pattern. */ readonly envoys: string;
      /** The name of the copies. */ readonly as: string;
    }
  | {
      /** These agents start from an old copy of their disk; those without a copy are left alone. */ readonly fault: "agent-old-image";
      /** Hostnames of agents, as a pattern. */ readonly envoys: string;
      /** The copies. */ readonly copy: string;
    }
  | {
      /** The agents die at a write of their disk. */ readonly fault: "agent-crash-at-write";
      /** When it ends; never unless given. */ readonly until?: string;
      /** Hostnames of agents, as a pattern. */ readonly envoys: string;
      /** Writes that still succeed. */ readonly number: number;
      /** Whether that write is on the disk. */ readonly moment: "before" | "after";
    }
  | {
      /** The machines lose power, and a file of their agents' state is damaged or empty afterwards. */ readonly fault: "agent-damage";
      /** When it starts again; at once unless given. */ readonly until?: string;
      /** Hostnames of agents, as a pattern. */ readonly envoys: string;
      /** Its key, its enrollment, or its policy and runs. */ readonly file: "key" | "place" | "work";
      /** Each of these files has a second copy. */ readonly copies?: "one" | "both";
    }
  | {
      /** Applying a resource fails on these machines. The resource `state directory` stands for a full disk, on which every change fails too. */ readonly fault: "resource-fails";
      /** When it ends; never unless given. */ readonly until?: string;
      /** Hostnames of agents, as a pattern. */ readonly envoys: string;
      /** Its id, such as `file /etc/scenario`. */ readonly resource: string;
    }
  | {
      /** Answers of one kind get lost on their way to these agents. */ readonly fault: "lost-answer";
      /** When it ends; never unless given. */ readonly until?: string;
      /** Hostnames of agents, as a pattern. */ readonly envoys: string;
      /** The type of answer. */ readonly says: "enrolled" | "same" | "policy" | "placed" | "noted";
    }
  | {
      /** Someone keeps the datagrams this bolt sends from now on. */ readonly fault: "capture";
      /** The bolt with the fault. */ readonly bolt: string;
    }
  | {
      /** Someone sends the captured datagrams of a bolt again. */ readonly fault: "replay";
      /** The bolt with the fault. */ readonly bolt: string;
      /** The bolts that receive them. */ readonly to: string | ReadonlyArray<string>;
    }
  | {
      /** Random bytes arrive as datagrams. */ readonly fault: "noise";
      /** The bolts that receive them. */ readonly to: string | ReadonlyArray<string>;
      /** How many. */ readonly count: number;
      /** How long each is. */ readonly bytes: number;
    }
  | {
      /** These machines get other addresses, all at once, and restart. */ readonly fault: "move";
      /** The machines. */ readonly bolts: string | ReadonlyArray<string>;
    }
  | {
      /** Stored bytes change, as by a bad sector or a torn write. The server is not told, and runs on. */ readonly fault: "disk-rot";
      /** The bolt with the fault. */ readonly bolt: string;
      /** With database no server starts on it again; runs, journal and files are single records or files. */ readonly in?: "database" | "runs" | "journal" | "files";
      /** How many runs, entries or files of policies. */ readonly records?: number;
    }
  | {
      /** The copies that a standby keeps are damaged on its disk. It is not told, and runs on. */ readonly fault: "copy-rot";
      /** The bolt with the fault. */ readonly bolt: string;
    }
  | {
      /** The machine loses power, and its database the last writes, although they were synced. */ readonly fault: "disk-lose-tail";
      /** When it starts again; at once unless given. */ readonly until?: string;
      /** The bolt with the fault. */ readonly bolt: string;
      /** What was stored in so long a time before the fault is lost. */ readonly last: string;
    }
  | {
      /** A standby loses power, and its copies their last writes; its own database stays. */ readonly fault: "copy-lose-tail";
      /** When it starts again; at once unless given. */ readonly until?: string;
      /** The bolt with the fault. */ readonly bolt: string;
      /** What was stored in so long a time before the fault is lost. */ readonly last: string;
    }
  | {
      /** These servers have a certificate that ends soon, or has just ended. */ readonly fault: "certificate-ends";
      /** When an operator installs valid ones; never unless given. */ readonly until?: string;
      /** The servers. */ readonly bolts: string | ReadonlyArray<string>;
      /** How long it is still valid. */ readonly after?: string;
      /** The server's own, or that of its CA. */ readonly of?: "server" | "ca";
      /** The server has made it and renews it; else it is an operator's. */ readonly renews?: boolean;
    }
  | {
      /** A server gets a certificate under another key, so its pin changes, and restarts. */ readonly fault: "new-tls-key";
      /** The bolt with the fault. */ readonly bolt: string;
    }
  | {
      /** A machine gets the address of another, which gets a new one. Those that run restart. */ readonly fault: "take-address";
      /** The server that gets the address: a member, one of another spanner, or one that has joined none. */ readonly bolt: string;
      /** The server that had it. */ readonly from: string;
    }
  | {
      /** Each machine gets the address of the next, and the last that of the first. They restart. */ readonly fault: "swap-addresses";
      /** The machines. */ readonly bolts: ReadonlyArray<string>;
    }
  | {
      /** Now and then a machine reboots. */ readonly fault: "machines-reboot";
      /** When it ends. What is under way is cut short then. */ readonly until: string;
      /** Hostnames of agents, as a pattern. */ readonly envoys?: string;
      /** How often on average: a number such as 6/h, or a share of the machines such as 1%/d. */ readonly rate: string;
      /** How long each is off. */ readonly takes?: string;
    }
  | {
      /** Now and then a machine is switched off for a long time. */ readonly fault: "machines-go-off";
      /** When it ends. What is under way is cut short then. */ readonly until: string;
      /** Hostnames of agents, as a pattern. */ readonly envoys?: string;
      /** How often on average: a number such as 6/h, or a share of the machines such as 1%/d. */ readonly rate: string;
      /** How long each is off. */ readonly takes?: string;
    }
  | {
      /** Now and then a machine is switched off for good, and later removed. */ readonly fault: "machines-retire";
      /** When it ends. What is under way is cut short then. */ readonly until: string;
      /** Hostnames of agents, as a pattern. */ readonly envoys?: string;
      /** How often on average: a number such as 6/h, or a share of the machines such as 1%/d. */ readonly rate: string;
      /** How long it is off before an operator removes it. */ readonly after?: string;
    }
  | {
      /** Now and then a new machine enrolls. */ readonly fault: "machines-arrive";
      /** When it ends. */ readonly until: string;
      /** How often on average, such as 6/h. */ readonly rate: string;
      /** The bolts; each machine asks one of those that run. */ readonly on: string | ReadonlyArray<string>;
      /** The hostname of each; {n} counts from 1 and skips names in use, {name} is the bolt's name. */ readonly hostname: string;
    }
  | {
      /** A cloud keeps a group of ephemeral machines at its size, and replaces those that go. */ readonly fault: "cloud-group";
      /** When the cloud stops tending the group. Its machines run on. */ readonly until: string;
      /** The token of the group, from make-token, with {id} in its hostnames. */ readonly enrollment_token: string;
      /** How many machines the group is to have. */ readonly size: number;
      /** The mean time until a machine is replaced, with a sign-off. */ readonly lifetime?: string;
      /** How often a machine goes without a sign-off, such as 5%/d or 1/h. */ readonly killed?: string;
      /** A machine is replaced once it has failed or been cut off for this long. */ readonly unhealthy?: string;
      /** How long a new machine takes to start. The first ones start at once. */ readonly boot?: string;
      /** How often the cloud checks the group. */ readonly every?: string;
    }
  | {
      /** A cloud-group gets another size. Machines that are too many sign off. */ readonly fault: "cloud-resize";
      /** The size changes evenly until then; at once unless given. */ readonly until?: string;
      /** The token of the group, from make-token, with {id} in its hostnames. */ readonly enrollment_token: string;
      /** How many machines the group is to have. */ readonly size: number;
    }
  | {
      /** Now and then an autoscaler replaces a machine of its group, a harmed one first. */ readonly fault: "machines-scale";
      /** When it ends. */ readonly until: string;
      /** How often on average, such as 6/h. */ readonly rate: string;
      /** The token of the group, with {id} in its hostnames. */ readonly enrollment_token: string;
      /** The share of the machines that go without signing off. */ readonly killed?: string;
    }
  | {
      /** Now and then a resource fails, for one run of one machine. */ readonly fault: "resource-flakes";
      /** When it ends. */ readonly until: string;
      /** Hostnames of agents, as a pattern. */ readonly envoys?: string;
      /** Its id, such as `file /etc/scenario`. */ readonly resource: string;
      /** The chance of each run. */ readonly share: string;
    }
  | {
      /** Ends every fault of the network, ends pauses and slowness of bolts, and starts what is down. */ readonly fault: "heal";
    }
);

/** A state, and when it has to hold. */
export type Expectation = {
  /** It also has to hold when `vigosim fuzz FILE` adds random faults. */ readonly despite_faults?: boolean;
} & (
  | {
      readonly always: State;
      /** Earlier checks do not count. */ readonly from?: string;
      /** Later checks do not count. */ readonly until?: string;
    }
  | {
      readonly never: State;
      /** Earlier checks do not count. */ readonly from?: string;
      /** Later checks do not count. */ readonly until?: string;
    }
  | {
      readonly sometimes: State;
      /** Earlier checks do not count. */ readonly from?: string;
      /** Later checks do not count. */ readonly until?: string;
    }
  | {
      readonly finally: State;
    }
  | {
      /** Allowed: up to 3650d. */ readonly at: string;
      readonly expect: State;
    }
  | {
      readonly within: string;
      readonly expect: State;
    }
  | {
      /** A figure of the whole run. */ readonly figure: "write_median" | "write_worst" | "writes_never" | "heal" | "link_down_median" | "link_down_worst" | "stale_median" | "stale_worst" | "unserved_median" | "unserved_worst" | "machines_unserved" | "rollout_time" | "drain_time" | "machines_moved" | "machines_harmed" | "orders_lost" | "confirmed_orders_lost" | "messages_sent" | "messages_received" | "bytes_sent" | "bytes_received";
      /** Its largest allowed value: a duration for a time, a size for bytes in a second, and else a number. */ readonly at_most: string | number;
    }
);

/** Something that is true or false at each moment of a run. */
export type State = (
  | {
      /** A state of all members that are up. With several servers, it needs two such members. */ readonly that: "all rosters equal" | "everyone sees everyone fresh" | "every link is up" | "no alarm anywhere" | "nothing contested" | "nothing undone" | "nothing pending" | "every envoy served" | "one policy everywhere";
    }
  | {
      /** All members, in every member's view. */ readonly members: string | ReadonlyArray<string>;
      /** Only this member's view counts, as when there are several spanners. */ readonly on?: string;
    }
  | {
      /** The bolt. */ readonly bolt: string;
      /** The phase of the server. */ readonly is: "standalone" | "unadmitted" | "founding" | "joining" | "member" | "orphaned" | "leaving" | "left" | "removed";
    }
  | {
      /** The bolt. */ readonly bolt: string;
      /** Whether its process runs. */ readonly up: boolean;
    }
  | {
      /** The bolt. */ readonly bolt: string;
      /** Whether its last join admitted it. */ readonly joined: boolean;
    }
  | {
      /** The bolt. */ readonly bolt: string;
      /** Its last join was refused with one of these codes. */ readonly refused: ReadonlyArray<string>;
    }
  | {
      /** A step with this id. */ readonly answer: string;
      /** Its answer is one of these words or refusal codes. */ readonly is: ReadonlyArray<string>;
      /** False: other bolts have not confirmed the order, or its version has a rival, so vigocli exits with 3. */ readonly confirmed?: boolean;
    }
  | {
      /** An invite. */ readonly token: string;
      /** The keys that it has admitted, in all views together. */ readonly admits: "nobody" | "one" | "at most one" | string | ReadonlyArray<string>;
    }
  | {
      /** The bolt whose view is checked. */ readonly on: string;
      /** The bolt. */ readonly sees: string;
      /** With all these marks. */ readonly marked?: ReadonlyArray<"this bolt" | "stale" | "link down" | "stopping" | "contested" | "forked" | "duplicate" | "draining" | "leaving" | "orphaned" | "isolated" | "never heard" | "fenced" | "disk failed">;
      /** With none of these marks. */ readonly not?: ReadonlyArray<"this bolt" | "stale" | "link down" | "stopping" | "contested" | "forked" | "duplicate" | "draining" | "leaving" | "orphaned" | "isolated" | "never heard" | "fenced" | "disk failed">;
      /** How its heartbeats come. */ readonly by?: "multicast" | "stream" | "relay" | "none";
    }
  | {
      /** The bolt whose view is checked. */ readonly on: string;
      /** A check of doctor, such as database, certificate or copy of b1. */ readonly check: string;
      /** Its worst result; a check that is not listed is ok. */ readonly is: "ok" | "warning" | "failed";
    }
  | {
      /** The bolt whose view is checked. */ readonly on: string;
      /** Whether it hears nobody. */ readonly isolated: boolean;
    }
  | {
      /** The bolt whose view is checked. */ readonly on: string;
      readonly multicast: "works" | "does not work";
    }
  | {
      /** The bolt whose view is checked. */ readonly on: string;
      /** A hostname. */ readonly owner_of: string;
      /** A bolt, or nobody. */ readonly is: string;
    }
  | {
      /** The bolt whose view is checked. */ readonly on: string;
      /** Whether some claim loses hostnames to an older one. */ readonly contested: boolean;
    }
  | {
      /** The bolt whose view is checked. */ readonly on: string;
      /** An alarm it shows. */ readonly alarm: "twin-rows" | "fork" | "many-rows";
    }
  | {
      /** The bolt whose view is checked. */ readonly on: string;
      /** Whether it lists acknowledged statements as undone. */ readonly undone: boolean;
    }
  | {
      /** The bolt whose view is checked. */ readonly on: string;
      /** Whether it heard another spanner of the same spanner_id. */ readonly foreign: boolean;
    }
  | {
      /** The bolt whose view is checked. */ readonly on: string;
      /** Whether it kept evidence of something odd. */ readonly evidence: boolean;
    }
  | {
      /** An invite. */ readonly invite: string;
      /** The bolt whose view is checked. */ readonly on: string;
      /** Its state there. */ readonly is: "open" | "spent" | "revoked" | "expired" | "void";
    }
  | {
      /** A hostname. */ readonly envoy: string;
      /** The bolt whose record is the placement that the agent holds, or nobody. */ readonly served_by: string;
    }
  | {
      /** A hostname. */ readonly envoy: string;
      /** Its last answer was a refusal with one of these codes. */ readonly refused: ReadonlyArray<string>;
    }
  | {
      /** The bolt whose view is checked. */ readonly on: string;
      /** The most check-ins that it may have served in one second. */ readonly busiest_second: number;
      /** Earlier seconds do not count. */ readonly since?: string;
    }
  | {
      /** The bolt whose view is checked. */ readonly on: string;
      /** Another bolt. */ readonly holds_of: string;
      /** How many of the other bolt's envoys it knows of. */ readonly envoys: number;
    }
  | {
      /** The bolt whose view is checked. */ readonly on: string;
      /** A bolt. */ readonly rows_of: string;
      /** The most rows by that bolt that it may hold. */ readonly at_most: number;
    }
  | {
      /** A hostname. */ readonly envoy: string;
      /** Its last outcome. */ readonly status?: "no-data" | "converged" | "degraded" | "failed";
      /** The drift that its last runs show. */ readonly drift?: "none" | "changed" | "diverged";
      /** Whether it has been silent for too long. */ readonly offline?: boolean;
      /** How many runs of it are on its bolt's disk. */ readonly runs?: number;
    }
  | {
      /** The bolt whose view is checked. */ readonly on: string;
      /** Its counters of its own envoys; counters that are not named may have any value. */ readonly counts: { readonly [Name in "envoys" | "converged" | "degraded" | "failed" | "noData" | "changed" | "diverged" | "offline"]?: number };
    }
  | {
      /** The bolt whose view is checked. */ readonly on: string;
      /** Its primary. */ readonly copy_of: string;
      /** The state of its copy of the primary; current is at most a second behind. */ readonly is: "none" | "behind" | "current" | "diverged";
    }
  | {
      /** The bolt whose view is checked. */ readonly on: string;
      /** How many envoys it counts as its own. */ readonly serves: number;
    }
  | {
      /** The bolt whose view is checked. */ readonly on: string;
      /** How many envoys count against its license. */ readonly counted: number;
    }
  | {
      /** The bolt whose view is checked. */ readonly on: string;
      /** The stage of its license. */ readonly license: "within" | "warning" | "grace" | "blocked";
    }
  | {
      /** The bolt whose view is checked. */ readonly on: string;
      /** The stacks or says of the policy that its agents get, or none. */ readonly gives: string;
    }
  | {
      /** A hostname. */ readonly envoy: string;
      /** The text of the sample policy that is on the machine, or none. */ readonly applied: string;
    }
  | {
      /** The bolt whose view is checked. */ readonly on: string;
      /** How many versions its check policy conflict warns of. */ readonly rivals: number;
    }
  | {
      /** The bolt whose view is checked. */ readonly on: string;
      /** How many of its machines keep a later version than it serves. */ readonly machines_ahead: number;
    }
  | {
      /** The bolt whose view is checked. */ readonly on: string;
      /** The state of the newest rollout, as `rollout status` has it. */ readonly rollout: "none" | "running" | "halted" | "finished" | "aborted" | "superseded";
      /** The first wave that has not passed, or the last one. */ readonly wave?: number;
    }
  | {
      /** How many running agents were not served at their last request, or have lost that connection. */ readonly agents_waiting: number | string;
    }
  | {
      /** A bolt whose work takes time. */ readonly load_of: string;
      /** Earlier work does not count. */ readonly since?: string;
      /** The share of that time, or of a minute if that is more, in which it has worked. */ readonly busy?: string;
      /** How many requests of agents it has refused for lack of room. */ readonly refusals?: number | string;
      /** How often an agent has given up before its turn. */ readonly timeouts?: number | string;
    }
  | {
      /** A note that some bolt has logged. */ readonly noted: "founded" | "invited" | "revoked" | "admitted" | "joined" | "join-refused" | "join-failed" | "join-answer-disbelieved" | "claimed" | "pinned" | "standby-named" | "promoted" | "fenced" | "returned" | "claim-refused" | "patterns-inherited" | "left" | "removed" | "removal-relayed" | "recovery-used" | "recovery-replaced" | "enrollment-refused" | "envoy-unconfirmed" | "envoy-of-former-bolt" | "envoy-renamed" | "ephemeral-enrolled" | "envoy-forgotten" | "move-refused" | "jump" | "policy-live" | "policy-refused" | "policy-replaced" | "policy-restated" | "policy-not-archived" | "rollout-wave" | "rollout-halted" | "rollout-resumed" | "rollout-finished" | "authors-changed" | "file-fetched" | "file-unavailable" | "file-damaged" | "duplicate" | "dry-run" | "fleet-rollback" | "foreign-spanner" | "journal-broken" | "not-journaled" | "row-refused" | "far-behind" | "message-damaged" | "store-failed" | "copy-changed" | "copy-stopped" | "clock-trusted" | "sign-ins-ended";
    }
  | {
      /** The id of a resource, such as `file /etc/motd` or `service nginx`. */ readonly has: string;
      /** A part of the file as the machine has rendered it, or of a field of another resource. */ readonly contains?: string;
      /** All that is in the file. */ readonly content?: string;
      /** Values of its fields, by their keys in a crate. */ readonly fields?: { readonly [name: string]: string | number | boolean | ReadonlyArray<string | number | boolean> };
      /** A hostname. */ readonly envoy?: string;
      /** Hostnames, as a pattern; all machines without it and envoy. */ readonly envoys?: string;
      /** It holds for so many of them; for all unless a number is given. */ readonly exactly?: number;
      /** It holds for so many of them, or more. */ readonly at_least?: number;
      /** It holds for so many of them, or fewer. */ readonly at_most?: number;
    }
  | {
      /** The id of a resource, such as `file /etc/motd` or `service nginx`. */ readonly lacks: string;
      /** A hostname. */ readonly envoy?: string;
      /** Hostnames, as a pattern; all machines without it and envoy. */ readonly envoys?: string;
      /** It holds for so many of them; for all unless a number is given. */ readonly exactly?: number;
      /** It holds for so many of them, or more. */ readonly at_least?: number;
      /** It holds for so many of them, or fewer. */ readonly at_most?: number;
    }
  | {
      /** Its last run applied what this version gives it: a number, or the stacks or says of a publish. */ readonly version: number | string;
      /** A hostname. */ readonly envoy?: string;
      /** Hostnames, as a pattern; all machines without it and envoy. */ readonly envoys?: string;
      /** It holds for so many of them; for all unless a number is given. */ readonly exactly?: number;
      /** It holds for so many of them, or more. */ readonly at_least?: number;
      /** It holds for so many of them, or fewer. */ readonly at_most?: number;
    }
  | {
      /** Whether it suffers any harm, or which one. */ readonly harmed: boolean | "fails" | "cuts-off" | "restarts" | "powers-off";
      /** A hostname. */ readonly envoy?: string;
      /** Hostnames, as a pattern; all machines without it and envoy. */ readonly envoys?: string;
      /** It holds for so many of them; for all unless a number is given. */ readonly exactly?: number;
      /** It holds for so many of them, or more. */ readonly at_least?: number;
      /** It holds for so many of them, or fewer. */ readonly at_most?: number;
    }
  | {
      /** Whether no running bolt has a record of it. */ readonly forgotten: boolean;
      /** A hostname. */ readonly envoy?: string;
      /** Hostnames, as a pattern; all machines without it and envoy. */ readonly envoys?: string;
      /** It holds for so many of them; for all unless a number is given. */ readonly exactly?: number;
      /** It holds for so many of them, or more. */ readonly at_least?: number;
      /** It holds for so many of them, or fewer. */ readonly at_most?: number;
    }
);

/** What happens in random scenarios. */
export type Topic = "membership" | "fleet" | "policy" | "invites" | "all" | "authors" | "enrollment" | "claims" | "reads" | "upgrades" | "standby" | "trouble" | "rollouts" | "guard" | "harm" | "load" | "releases" | "damage" | "freezes" | "conditions" | "expansion" | "regions" | "pile-ups" | "days" | "cloud" | "scaling" | "convergence" | "basic";

/** What `vigocli spanner status -o json` prints. */
export type Status = {
  readonly mode: "standalone" | "spanner";
  readonly phase: "standalone" | "unadmitted" | "founding" | "joining" | "member" | "orphaned" | "leaving" | "left" | "removed";
  readonly phaseWhy: string;
  /** While a join receives the member list: how many of its pages have come. */ readonly joinProgress?: {
    readonly received: number;
    readonly pages: number;
  };
  /** The server's version; simulated servers leave it out. */ readonly version?: string;
  readonly self: string | null;
  readonly name: string;
  readonly spannerId: string;
  readonly genesis: string | null;
  /** The first 32 hex digits of the roster digest; null without a roster. */ readonly digest: string | null;
  readonly rows: number;
  /** No heartbeat of another bolt arrives, and not all of them are vacant. */ readonly isolated: boolean;
  /** Every member is drained, leaving or declared dead. */ readonly noBoltTakesMachines?: true;
  /** Whether heartbeats arrive by multicast; null if off, or no peer. */ readonly multicastWorks: boolean | null;
  readonly bolts: ReadonlyArray<{
    readonly id: string;
    readonly name: string;
    readonly order: number;
    readonly patterns: ReadonlyArray<string>;
    /** Whether it takes the hostnames that no pattern matches. */ readonly takesRest: boolean;
    readonly marks: ReadonlyArray<"this bolt" | "stale" | "link down" | "stopping" | "contested" | "forked" | "duplicate" | "draining" | "leaving" | "orphaned" | "isolated" | "never heard" | "disk failed" | "fenced">;
    readonly counters: {
      readonly envoys: number;
      readonly converged: number;
      readonly degraded: number;
      readonly failed: number;
      readonly noData: number;
      readonly changed: number;
      readonly diverged: number;
      readonly offline: number;
    };
    /** The machines for which its drain still waits; with 0 it can be switched off. Left out without a drain. */ readonly awaited?: number;
    /** It has no machine and takes none, so nothing waits for it. */ readonly isVacant?: true;
    /** It is vacant or declared dead, so orders do without it. */ readonly isOutOfService?: true;
    /** The age of its newest heartbeat; null without one, 0 for this bolt. */ readonly ageMs: number | null;
    /** The age of the copy of its fleet; null without one, 0 for this bolt. */ readonly rowsAgeMs: number | null;
    readonly staleAfterMs: number;
    readonly intervalMs: number | null;
    readonly heardBy: "multicast" | "stream" | "relay" | "none";
    /** Whether a stream to it is open; null for this bolt. */ readonly linkUp: boolean | null;
    /** The round trip of that stream; null without one. Left out for this bolt. */ readonly roundTripMs?: number | null;
    /** How often the stream has ended since this server's start, by reason. Left out for this bolt. */ readonly linkBreaks?: {
      readonly silent: number;
      readonly closed: number;
    };
    /** Whether it can dial this bolt. Left out until it has said so. */ readonly reachesThisBolt?: boolean;
    /** Its clock less ours at its newest heartbeat, transit time included. */ readonly skewMs: number | null;
    readonly version: string | null;
    readonly addresses: {
      readonly grpc: ReadonlyArray<string>;
      readonly api: ReadonlyArray<string>;
    };
    /** The roster digest in its newest heartbeat, 32 hex digits. */ readonly digest: string | null;
    readonly incarnation: number | null;
    /** What it reports of its disk, while it is linked: hung, deleted, damaged, lost-writes, copy-damaged, low-space, reading. Left out for nothing. */ readonly disk?: ReadonlyArray<string>;
  }>;
  readonly contested: ReadonlyArray<{
    readonly winner: string;
    readonly winnerPattern: string;
    readonly loser: string;
    readonly loserPattern: string;
    readonly witness: string;
  }>;
  readonly alarms: ReadonlyArray<(
    | {
        readonly kind: "twin-rows";
        readonly origin: string;
        readonly rows: ReadonlyArray<string>;
      }
    | {
        readonly kind: "fork";
        readonly origin: string;
        readonly heads: ReadonlyArray<string>;
      }
    | {
        readonly kind: "many-rows";
        readonly rows: number;
        /** Their size, once it is over half of what a joining bolt takes. */ readonly bytes?: number;
      }
  )>;
  readonly undone: ReadonlyArray<{
    readonly row: string;
    readonly by: string;
    /** Both rows in words. */ readonly says: string;
  }>;
  readonly openInvites: number;
  /** Null before anything was published. */ readonly policy: {
    readonly version: number;
    /** Null on a standalone server. */ readonly row: string | null;
    /** SHA-256 of its bytes. */ readonly tree: string;
  } | null;
  /** The machines of all bolts. Left out without a policy, and for moments after a large one is published. */ readonly machines?: {
    readonly total: number;
    readonly applied: number;
    /** Their last run had another catalog than the policy gives them. */ readonly pending: number;
    /** No line of the policy matches them. */ readonly noPolicy: number;
    /** They wait for their wave of a rollout, or have taken its version back; left out without any. */ readonly waiting?: number;
    /** The first of those. */ readonly noPolicyHostnames: ReadonlyArray<string>;
    /** Those that this bolt serves. */ readonly here: {
      readonly pending: number;
      readonly noPolicy: number;
    };
    /** The bolts of whose machines this one has no copy. */ readonly uncounted: ReadonlyArray<string>;
  };
  readonly licence: {
    readonly nodes: number;
    /** Null: never. */ readonly expiresMs: number | null;
    /** Envoys that count against the license, without the expected ones. */ readonly counted: number;
    /** Further seats that are taken; left out without any. */ readonly expected?: number;
    readonly stage: "within" | "warning" | "grace" | "blocked";
    /** One sentence. */ readonly why: string;
    /** From when new envoys are refused; null without a countdown. */ readonly blockedAtMs: number | null;
  };
  /** Why its disk takes no more writes; null while it does. */ readonly storeFailed: "full" | "read-only" | "fsync" | "stopped" | null;
  /** Bolts with the same spanner_id but another genesis: the tag of the genesis, and the source address. */ readonly foreign: ReadonlyArray<{
    readonly tag: string;
    readonly from: string;
  }>;
  /** Left out unless server.yaml names a standby or a primary. */ readonly pair?: {
    readonly standby: {
      readonly name: string;
      /** Null while no server has that name. */ readonly bolt: string | null;
      readonly state: "paired" | "unknown" | "one-sided" | "not-accepted" | "gone";
    } | null;
    /** The state of the copy at the standby; null without a standby. */ readonly sending: {
      readonly standby: string | null;
      readonly isLinked: boolean;
      readonly state: "unknown" | "seeding" | "following" | "restoring" | "stopped";
      readonly problem: {
        readonly code: string;
        /** One sentence. */ readonly message: string;
        /** What was not right. */ readonly value?: string;
        /** What to do next. */ readonly next?: string;
        /** Seconds to wait before asking again, where waiting helps. */ readonly retryAfterS?: number;
        /** Further lines, where one sentence cannot name all that is wrong. */ readonly details?: ReadonlyArray<string>;
      } | null;
      /** Whether writes wait for the standby. */ readonly isSynchronous: boolean;
      /** When a reload ended that waiting. */ readonly asynchronousSinceMs: number | null;
      /** The number of the newest commit here. */ readonly position: number;
      /** The newest commit in the copy; null if unknown or without a copy. */ readonly acknowledged: number | null;
      readonly behindSinceMs: number | null;
      /** The age of the oldest unacknowledged write; null if unknown. */ readonly lagMs: number | null;
      readonly waitingWrites: number;
      /** Since when new writes are refused. */ readonly stalledSinceMs: number | null;
    } | null;
    readonly primaries: ReadonlyArray<{
      readonly name: string;
      /** Null while no server has that name. */ readonly bolt: string | null;
      readonly state: "paired" | "unknown" | "one-sided" | "not-accepted" | "gone";
      /** How many of its agents have asked here since it was last linked. */ readonly asking: number;
      readonly copy: {
        readonly primary: string;
        readonly whole: {
          readonly position: number;
          /** When the copy was last known to lack nothing. */ readonly upToMs: number;
          /** The primary's setting at that time. */ readonly sync: "none" | "one";
        } | null;
        readonly ageMs: number | null;
        readonly isSeeding: boolean;
        readonly bytes: number;
        readonly problem: {
          readonly code: string;
          /** One sentence. */ readonly message: string;
          /** What was not right. */ readonly value?: string;
          /** What to do next. */ readonly next?: string;
          /** Seconds to wait before asking again, where waiting helps. */ readonly retryAfterS?: number;
          /** Further lines, where one sentence cannot name all that is wrong. */ readonly details?: ReadonlyArray<string>;
        } | null;
      } | null;
    }>;
    readonly sync: "none" | "one";
    /** How many envoys served here are known to have the standby in their fallback list. */ readonly informed: number;
    /** The first hostnames that two machines have, with their keys: one here, one at the other server. */ readonly conflicts: ReadonlyArray<{
      readonly hostname: string;
      readonly here: string;
      readonly there: string;
    }>;
  };
  /** By the key of a bolt, its standby. */ readonly standbys?: { readonly [name: string]: string };
  /** By the key of each dead bolt, how many of its envoys others serve. */ readonly adopted?: { readonly [name: string]: number };
  /** The bolts that are dead, were removed or have left, with their envoys that nobody serves. */ readonly unserved?: ReadonlyArray<{
    readonly bolt: string;
    readonly name: string;
    readonly why: "dead" | "removed" | "left";
    /** Those in lists of envoys, by their last state. */ readonly counters: {
      readonly envoys: number;
      readonly converged: number;
      readonly degraded: number;
      readonly failed: number;
      readonly noData: number;
      readonly changed: number;
      readonly diverged: number;
      readonly offline: number;
    };
    /** Further ones, which had enrolled there and never checked in. */ readonly enrolled: number;
    /** The first of them. */ readonly hostnames: ReadonlyArray<string>;
  }>;
  /** By the name of a primary that takes machines, how many of its machines this standby serves. */ readonly notReturned?: { readonly [name: string]: number };
  /** The first envoys of all bolts whose key two machines use. */ readonly duplicates?: ReadonlyArray<{
    readonly envoy: string;
    readonly hostname: string;
    /** host:port of each machine, as their bolt saw them. */ readonly addresses: ReadonlyArray<string>;
    /** When they last took the connection from each other. */ readonly seenMs: number;
  }>;
  /** The first hostnames of machines that wait here to be admitted. */ readonly unconfirmed?: ReadonlyArray<string>;
  readonly rivals?: {
    readonly live: {
      readonly version: number;
      readonly row: string | null;
      readonly bolt: string;
      readonly comment?: string;
      /** What its side has changed since the last version that both knew. */ readonly changed?: ReadonlyArray<string>;
    };
    readonly newest: {
      readonly version: number;
      readonly row: string | null;
      readonly bolt: string;
      readonly comment?: string;
      /** What its side has changed since the last version that both knew. */ readonly changed?: ReadonlyArray<string>;
    };
    readonly count: number;
    /** A publish is refused until somebody merges both sides. */ readonly isUndecided?: true;
    /** The bolts whose machines keep a rival; left out without any. */ readonly keptAt?: ReadonlyArray<string>;
  };
  /** Only while the bolt fetches source files of that version: how many of their bytes it has, and of all. */ readonly fetching?: {
    readonly version: number;
    readonly heldBytes: number;
    readonly totalBytes: number;
  };
  /** Machines of this bolt that keep a later version than it serves: the first, and the highest version. */ readonly ahead?: {
    readonly machines: number;
    readonly hostnames: ReadonlyArray<string>;
    readonly version: number;
  };
  /** Only while one is running or halted. */ readonly rollout?: {
    readonly version: number;
    /** It had finished, and a rollback has withdrawn its version. */ readonly isWithdrawn?: true;
    /** The version that machines keep until their wave; null before the first. */ readonly base: number | null;
    /** Set while this server lacks the version `base` or a file of it, and so refuses an abort. */ readonly lacksBase?: boolean;
    /** Set beside `lacksBase` until a fetch has failed. From then on, the history has `baseLack`. */ readonly isFetchingBase?: boolean;
    /** `superseded`: a later version came before it had finished. `aborted`: that version is a rollback. */ readonly state: "running" | "halted" | "finished" | "aborted" | "superseded";
    /** The first wave that has not passed, or the last one. */ readonly wave: number;
    readonly waveCount: number;
    readonly startedMs: number;
    /** The first twenty that stand, oldest first. */ readonly halts: ReadonlyArray<{
      readonly why: "failed" | "silent" | "restarting" | "taken-back" | "order";
      readonly bolt: string;
      /** In the status of a rollout: who ordered it, if a journal says so. */ readonly by?: string;
      readonly wallMs: number;
      readonly wave: number;
      /** The first ten; none for an order. */ readonly hostnames: ReadonlyArray<string>;
      readonly machines: number;
      /** The first failure of the first machine, or the operator's reason; may be empty. */ readonly detail: string;
    }>;
    /** The first bolts that have to pass the wave, and cannot be reached or do not report this version. */ readonly heldBy: ReadonlyArray<string>;
    /** Set while this bolt would refuse a skip or a staged publish with BOLT_CUT_OFF. */ readonly isCutOff?: boolean;
    /** Canaries that cannot test the version. A new publish chooses others. */ readonly unfitCanaries: ReadonlyArray<string>;
    /** The freezes that came after the publish, while it waits for them. */ readonly frozenBy?: ReadonlyArray<string>;
    /** Up to ten other bolts on which a freeze holds the rollout. That freeze need not be in frozenBy. */ readonly frozenOn?: ReadonlyArray<string>;
    /** Up to ten bolts whose machines hold it by keeping a rival version. */ readonly disputedOn?: ReadonlyArray<string>;
    /** Up to ten other bolts that hold the rollout because their policy.accept makes them ignore a skip or the end of a halt. */ readonly ignoredOn?: ReadonlyArray<string>;
    /** Up to ten bolts that hold the rollout because they cannot write, or lack a file. */ readonly blockedOn?: ReadonlyArray<string>;
    /** Up to ten bolts that it waits for while they or their machines fetch source files. That needs no action. */ readonly fetchingOn?: ReadonlyArray<string>;
    /** The first machines whose run of it does not end or is not reported, or whose retry is late. */ readonly overdue?: ReadonlyArray<string>;
    /** Set while a running rollout gives no further machine the version. It goes on or halts by itself. */ readonly pause?: {
      /** Too many machines have failed lately or are silent, or those that an earlier version hurt go first. */ readonly why: "failed" | "silent" | "hurt";
      /** The number of those machines at all bolts. */ readonly machines: number;
      /** The first ten of the answering bolt. */ readonly hostnames: ReadonlyArray<string>;
      /** Set beside `silent` if they are ephemeral, at any bolt, and others of their roles have to bake first. */ readonly isForLosses?: boolean;
    };
  };
  /** The freezes and holds in force; left out without any. */ readonly pauses?: {
    /** The first ten freezes, and the first ten holds. */ readonly first: ReadonlyArray<{
      readonly id: string;
      /** An `own-hold` was given on the machine, with `vigo hold`. */ readonly kind: "freeze" | "hold" | "own-hold";
      /** The pattern of a freeze, or the hostname of a held machine. */ readonly machines: string;
      /** The key of a held machine. */ readonly envoy?: string;
      readonly by: string;
      readonly reason: string;
      /** Null for a freeze that lasts until it is ended. */ readonly untilMs: number | null;
      /** Of a hold. `held`: the machine has said that it makes no run. `agent-too-old`: it runs on. */ readonly state?: "held" | "unconfirmed" | "agent-too-old";
      /** In a list of freezes: why this bolt cannot give new machines the frozen version. */ readonly lack?: "withdrawn" | "missing" | "authors";
    }>;
    readonly freezes: number;
    readonly holds: number;
  };
  /** It serves without having compared removals with a peer. */ readonly removalsUnchecked?: boolean;
  /** After its start it waits for peers, and serves no agent. */ readonly isCatchingUp?: true;
  /** After the restore of a backup, until it has caught up or an operator has dealt with the loss. */ readonly restored?: {
    /** When and from what. */ readonly notice: string;
    /** It has yet to catch up with its peers, or it has none. */ readonly state: "behind" | "alone";
  };
  /** The first hostnames that are served under two keys. */ readonly sharedHostnames?: ReadonlyArray<string>;
  /** Simulated servers leave them out. */ readonly findings?: ReadonlyArray<{
    readonly check: string;
    readonly result: "ok" | "warning" | "failed";
    /** The state in a few words. */ readonly title?: string;
    readonly says: string;
    readonly next: string;
    /** The key of the bolt that it is about. */ readonly bolt?: string;
    /** How many are affected; the log has a line when they become more. */ readonly count?: number;
  }>;
  /** How often the server has reloaded its files since its start, and why it refused them the last time. */ readonly reloads?: {
    readonly count: number;
    readonly refusal: {
      readonly code: string;
      /** One sentence. */ readonly message: string;
      /** What was not right. */ readonly value?: string;
      /** What to do next. */ readonly next?: string;
      /** Seconds to wait before asking again, where waiting helps. */ readonly retryAfterS?: number;
      /** Further lines, where one sentence cannot name all that is wrong. */ readonly details?: ReadonlyArray<string>;
    } | null;
  };
  /** Envoys that have yet to check in at their new bolt, whose counters have them. */ readonly moving?: number;
  /** The moving envoys that were offline or have not arrived for 2.5 check-in intervals, by last state, unless they have signed off. */ readonly overdue?: {
    readonly envoys: number;
    readonly converged: number;
    readonly degraded: number;
    readonly failed: number;
    readonly noData: number;
    readonly changed: number;
    readonly diverged: number;
    readonly offline: number;
  };
  /** All moving envoys by their new bolt. */ readonly arriving?: ReadonlyArray<{
    readonly bolt: string;
    readonly name: string;
    readonly counters: {
      readonly envoys: number;
      readonly converged: number;
      readonly degraded: number;
      readonly failed: number;
      readonly noData: number;
      readonly changed: number;
      readonly diverged: number;
      readonly offline: number;
    };
  }>;
  /** For each bolt that still counts envoys which are elsewhere, by its key, its counters without them. */ readonly recounted?: { readonly [name: string]: {
    readonly envoys: number;
    readonly converged: number;
    readonly degraded: number;
    readonly failed: number;
    readonly noData: number;
    readonly changed: number;
    readonly diverged: number;
    readonly offline: number;
  } };
  /** By the name of a bolt, how many of its offline machines have signed off. */ readonly signedOff?: { readonly [name: string]: number };
  /** The failing ephemeral machines that this bolt or a linked one has lately forgotten. */ readonly failedAndGone?: ReadonlyArray<{
    /** Of one token. A bolt counts up to 50. */ readonly machines: number;
    /** The one that was forgotten last, with the number of its last run. */ readonly last: {
      readonly envoy: string;
      readonly hostname: string;
      readonly number: number;
      readonly forgottenMs: number;
    };
  }>;
  /** The machines whose enrollment this bolt or a linked one has lately refused, the latest first. */ readonly refusedEnrollments?: ReadonlyArray<{
    /** As the machine gave it, in printable ASCII; it need not be valid. */ readonly hostname: string;
    readonly code: string;
    readonly message: string;
    readonly next: string | null;
    /** Where the latest attempt came from. */ readonly address: string | null;
    readonly attempts: number;
    readonly firstMs: number;
    readonly lastMs: number;
  }>;
  /** Left out unless this server has lost its database. */ readonly lostDatabase?: {
    readonly code: string;
    /** One sentence. */ readonly message: string;
    /** What was not right. */ readonly value?: string;
    /** What to do next. */ readonly next?: string;
    /** Seconds to wait before asking again, where waiting helps. */ readonly retryAfterS?: number;
    /** Further lines, where one sentence cannot name all that is wrong. */ readonly details?: ReadonlyArray<string>;
  };
};
