/** What the hub's page requests from the hub, and the answers (PROTOCOL.md, section "Web UI"). */
import type { EntryType } from '../entry/entry-types';
import type { Role } from './roles';
import type { EntryStatus } from '../entry/status';

/**
 * The host name of the page for browsers on the same machine. Browsers send cookies of `localhost` to every program
 * there, on any port. They send cookies of this name only to programs that use it too.
 */
export const WEB_UI_HOST = 'ctx-hub.localhost';

/** A text in parts: every second one is a word of the question. */
export type HighlightedText = readonly string[];

export interface EntryRow extends Omit<EntryLink, 'title'> {
  readonly origin: string;
  /** By the entry's own words. */
  readonly standing: EntryStatus;
  readonly title: HighlightedText;
  /** How the entry begins, or the passage that matches the question best. */
  readonly passage: HighlightedText;
}

export interface EntryLink {
  readonly sequence: number;
  readonly type: EntryType;
  readonly title: string;
  /** RFC 3339, like all times. */
  readonly received_at: string;
  readonly written_at: string;
}

export interface EntryField {
  /** Empty for text before the first field, and for entries without fields. */
  readonly name: string;
  /** Markdown. */
  readonly text: string;
}

/** A whole entry. All texts of others are in visible form. */
export interface EntryDetail extends EntryLink {
  readonly id: string;
  readonly origin: string;
  readonly client: string;
  readonly timestamp: string;
  readonly digest: string;
  /** End of the log. */
  readonly last: number;
  /** By the entry's own words. */
  readonly standing: EntryStatus;
  /** Of a decision, such as `Accepted`. */
  readonly status?: string | undefined;
  readonly fields: readonly EntryField[];
  /** How people have marked it. */
  readonly flags: readonly ('hidden' | 'outdated' | 'wrong')[];
  readonly replaces?: EntryLink | undefined;
  /** The newest version. */
  readonly replaced_by?: EntryLink | undefined;
  /** Entries of the same project that came before it. */
  readonly others: readonly EntryLink[];
}

export interface EntryQuery {
  readonly q: string;
  readonly type?: EntryType | undefined;
  readonly project?: string | undefined;
  /** `YYYY-MM-DD`: only what was written on these days, or between them. */
  readonly from?: string | undefined;
  readonly to?: string | undefined;
  /** Continues a list after that many rows. */
  readonly after: number;
}

export interface EntryList {
  /** Entries that match; of a search, the best ones: {@link MAX_SEARCH_RESULTS} more than were asked for, if there are as many. */
  readonly total: number;
  /** Entries that this reader may read. */
  readonly all: number;
  /** The number of matches for each type and each project, largest first. */
  readonly types: readonly (readonly [EntryType, number])[];
  readonly projects: readonly (readonly [string, number])[];
  readonly rows: readonly EntryRow[];
  /** The entry of the first row, which saves a request. */
  readonly first?: EntryDetail | undefined;
  /** True while the hub is still reading its log, so that a search may miss entries. */
  readonly incomplete: boolean;
  /** The same, for older versions of the page. */
  readonly partial: boolean;
}

export const MAX_SEARCH_RESULTS = 48;

export interface ProjectRow {
  readonly project: string;
  readonly total: number;
  readonly types: readonly (readonly [EntryType, number])[];
  /** Entries in each of the last {@link PROJECT_WEEKS} weeks, the current one last. */
  readonly weeks: readonly number[];
  readonly people: readonly string[];
  /** `YYYY-MM-DD`: when the newest was written. */
  readonly last_at: string;
}

export const PROJECT_WEEKS = 26;

/** An entry in a list of the overview. */
export interface OverviewRow extends EntryLink {
  readonly origin: string;
  /** What it replaced, or why it needs a look. */
  readonly note?: string | undefined;
}

export interface Overview {
  /** Projects that wrote something in these weeks. */
  readonly projects: number;
  /** One year, the current week last: its first day, and its entries in the order of `ENTRY_TYPES`. */
  readonly weeks: readonly { readonly day: string; readonly counts: readonly number[] }[];
  /** The newest decisions and conventions that hold. */
  readonly decided: readonly OverviewRow[];
  /** Worst first. */
  readonly look: readonly OverviewRow[];
}

export const OVERVIEW_WEEKS = 52;

export interface SignedIn {
  /** Such as `ada@laptop`, or `operator`. */
  readonly name: string;
  /** The project whose connection opened the page. */
  readonly project?: string | undefined;
  readonly operator: boolean;
}

/** The hub takes a sample at this interval, and keeps one hour of them. */
export const SAMPLE_INTERVAL_MS = 15_000;
export const MAX_SAMPLES = 240;

export interface HubNode {
  readonly name: string;
  readonly state: 'leads' | 'follows' | 'behind' | 'away';
  /** The number of entries that it still lacks. */
  readonly behind: number;
  readonly free_bytes?: number | undefined;
  /** How long its last durable write took. */
  readonly write_ms?: number | undefined;
  /** How long it took to answer this node. */
  readonly network_ms?: number | undefined;
  /** Why it does not answer, or cannot write. */
  readonly why?: string | undefined;
  /** Its state at each sample, the newest last: `l`eads, `f`ollows, is `b`ehind, `-` is away. */
  readonly lane: string;
}

export interface PersonRow {
  readonly name: string;
  readonly projects: readonly string[];
  /** Absent for clients that were registered with the admin token, because nobody invited their owner. */
  readonly role?: Role | undefined;
  /** `YYYY-MM-DD`. */
  readonly last_seen?: string | undefined;
  /** The last invitation that can still be used. */
  readonly invited?: { readonly expires_at: string; readonly by?: string | undefined } | undefined;
}

/** For operators. */
export interface HubOverview {
  /**
   * Describes where the entries are stored, and how they are kept safe there; absent = in the nodes' data directories.
   */
  readonly database?: string | undefined;
  readonly head: number;
  /** When the newest sample was taken; the others follow in steps of {@link SAMPLE_INTERVAL_MS}. */
  readonly at: string;
  readonly nodes: readonly HubNode[];
  readonly problems: readonly string[];
  /** Median and 99th percentile of the time to publish, in ms. */
  readonly publish: readonly (readonly [number, number] | null)[];
  readonly shared: readonly number[];
  readonly listening: readonly number[];
  readonly people: readonly PersonRow[];
}
