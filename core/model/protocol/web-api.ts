/** Request and response types for the web UI's API (docs/reference/protocol/wire.md#web-ui). */

import type { MentionId } from '../entry/done-mentions';
import type { Stance } from '../entry/entry';
import type { EntryKind } from '../entry/entry-kind';
import type { EntryType } from '../entry/entry-types';
import type { HeldState } from '../entry/held-files';
import type { Position } from '../entry/positions';
import type { Correction } from '../entry/search-corrections';
import type { LifecycleFields, RelatedEntry, Stage } from '../entry/stage';
import type { Standing } from '../entry/standing';
import type { Tally } from '../entry/tally';
import type { GuideFacts } from './guide-search';
import type { ImagePage, ListedImage } from './images';
import type { MirrorInfo } from './mirror';
import type { Role } from './roles';

/**
 * The web UI's hostname for browsers on the hub's machine. Browsers send `localhost` cookies to every local server,
 * regardless of port. A dedicated hostname limits the cookie to servers accessed by that name.
 */
export const WEB_UI_HOST = 'ctx-hub.localhost';

/** Set on the responses of a node that is cut off, or doesn't keep up with the log. */
export const BEHIND_HEADER = 'ctx-hub-behind';
export const BEHIND_NOTICE = 'This hub node has no leader or has fallen behind, so newer entries may be missing.';

/**
 * Returns the address to open for a hub on this machine. Links use `localhost`, because every browser resolves it and
 * VS Code forwards it from a remote window. The hub redirects browsers that support {@link WEB_UI_HOST}.
 */
export const getLocalWebUiAddress = (port: number): string => `http://localhost:${port}`;

/** The request header that carries a tab session, which replaces the cookie in Safari. */
export const TAB_SESSION_HEADER = 'ctx-session';
/** Browsers can't add headers to a WebSocket request, so the tab session is sent as a subprotocol with this prefix. */
export const TAB_SESSION_PROTOCOL = 'ctx-session.';

/** Text split into alternating plain and highlighted parts. Highlighted parts match the query. */
export type HighlightedText = readonly string[];

/** A draft, a successor, a flag, or another project's replacement. */
export interface WarningRow {
  /** A few words for a list, such as `outdated`. */
  readonly label: string;
  /** Who raised the warning and why. */
  readonly text: string;
  /** The replacement. */
  readonly link?: EntryLink | undefined;
}

export interface EntryRow extends Omit<EntryLink, 'title'> {
  readonly origin: string;
  /** When the entry was last shared, merged or replaced, unless that was an import. The timeline is ordered by this time. */
  readonly news_at?: string | undefined;
  /** The sequence number of the version that brought that news. */
  readonly news_sequence?: number | undefined;
  /** The word for that news, such as `accepted`, unless `state` says as much or the entry is new. */
  readonly news_label?: string | undefined;
  /** Why the entry was retired, or is about to be. */
  readonly reason?: string | undefined;
  readonly reply_count?: number | undefined;
  /** The status derived from the entry's text. */
  readonly standing: Standing;
  readonly title: HighlightedText;
  /** What was decided, if the passage is another part of the entry. */
  readonly summary?: HighlightedText | undefined;
  /** The start of the entry, or the passage that best matches the query. */
  readonly passage: HighlightedText;
  /** The line of a record's document on which the matching passage starts, not counting front matter. */
  readonly line?: number | undefined;
  /** The position in the log of the reply that the passage is from. */
  readonly note?: number | undefined;
  /** The completed or respelled words of the query that the entry matches. */
  readonly corrections?: readonly Correction[];
  /** Set if the entry has none of the query's words, but a similar meaning. */
  readonly via?: 'meaning' | undefined;
  readonly warnings: readonly WarningRow[];
}

export interface EntryLink {
  readonly sequence: number;
  readonly type: EntryType;
  /** `rule` for a rule, and otherwise the same as `type`. */
  readonly kind: EntryKind;
  /** Absent in a reference from another entry. */
  readonly stage?: Stage | undefined;
  /** The words for its stage, such as `proposed` for a proposal on a branch. Absent if it is current. */
  readonly state?: string | undefined;
  readonly tally?: Tally | undefined;
  /** The team's word for an obsolete entry that never applied, such as `rejected`. */
  readonly rejection?: string | undefined;
  /** Set if another entry has taken its place. Absent in a reference from another entry. */
  readonly replaced?: true | undefined;
  /** `Done` or `Skipped`, for a finished task. */
  readonly finished?: string | undefined;
  /** Set if the entry's project is archived. Absent in a reference from another entry. */
  readonly archived?: true | undefined;
  /** Whether the entry was edited. */
  readonly updated: boolean;
  readonly title: string;
  /** An RFC 3339 timestamp. All times in this API use this format. */
  readonly received_at: string;
  readonly written_at: string;
  /** What a record's team calls it, such as `ADR-41`. */
  readonly label?: string | undefined;
  /** The day that a record states, as `YYYY-MM-DD`. An edit doesn't change it. */
  readonly date?: string | undefined;
}

export interface EntryField {
  /** Empty for text before the first field, and for entries without fields. */
  readonly name: string;
  /** Markdown. */
  readonly text: string;
  /** The value as plain text and links, if the field refers to other entries. */
  readonly parts?: readonly (string | EntryLink)[] | undefined;
}

type TextPart = string | { readonly code: string };

/** A rule's settings. Every string is untrusted text, with invisible characters escaped. */
export interface SharedRule {
  readonly name: string;
  /** Where the rule is defined in its own project. */
  readonly file: string;
  /** The Markdown below the title. */
  readonly reason: string;
  readonly scope: 'always' | 'globs' | 'on-demand';
  readonly globs: readonly string[];
  /** What is checked, in plain words. The description may quote the check's `pattern`. */
  readonly checks: readonly {
    readonly description: string;
    readonly pattern: string;
    readonly message?: string | undefined;
    readonly summary: { readonly text: readonly TextPart[]; readonly notes: readonly (readonly TextPart[])[] };
  }[];
  readonly severity: 'warning' | 'error';
  readonly examples: { readonly pass: readonly string[]; readonly fail: readonly string[] };
  /** The entry's whole text, as agents read it. */
  readonly text: string;
}

interface EntryHistory {
  /** Oldest first. */
  readonly versions: readonly {
    readonly sequence: number;
    readonly received_at: string;
    /** Who did what. */
    readonly summary: string;
    readonly removed: readonly string[];
    readonly added: readonly string[];
  }[];
  /** The number of earlier versions that aren't listed. */
  readonly omitted: number;
  readonly replaces: readonly RelatedEntry[];
  readonly replaced_by: readonly RelatedEntry[];
}

/** An entry in a compact list. */
export interface ChainRow extends Pick<EntryLink, 'sequence' | 'title' | 'label' | 'state' | 'rejection'> {
  readonly number: number;
  readonly stage: Stage;
  /** `YYYY-MM-DD` */
  readonly date: string;
  /** The label or number of what has replaced it, such as `ADR-7` or `#12`. */
  readonly successor?: string | undefined;
  readonly held?: HeldState | undefined;
  /** The sentence in which the record contradicts its stage. */
  readonly doubt?: string | undefined;
  /** What was decided. Only a project's index has it. */
  readonly summary?: string | undefined;
}

export interface IndexRow extends ChainRow {
  readonly kind: EntryKind;
  /** Where a numbered record is in its project. */
  readonly folder?: string | undefined;
}

export interface IndexRows {
  /** Numbered records come first, by number. The other entries follow, newest first. */
  readonly rows: readonly IndexRow[];
  /** The number of the project's entries that weren't read, because it has too many. */
  readonly omitted: number;
  /** The number of entries whose files the mirror couldn't publish, including those that have no row. */
  readonly held?: number;
}

export type IndexList = IndexRows & Pick<EntryList, 'incomplete'>;

export interface ProjectHome extends IndexList, Pick<ProjectRow, 'mirror'>, Pick<EntryList, 'guide_notice'> {
  /** Ordered by path. Absent if there are none. A project can have guides and no `rows`. */
  readonly guides?: readonly GuideLink[] | undefined;
}

/** A mirrored guide. Its page is `/g/<project>/<path>`, with each segment percent-encoded. */
export interface GuideLink {
  readonly project: string;
  /** Exactly as in the repository, so escape invisible characters before showing it. */
  readonly path: string;
  readonly title: string;
  /** Only a project's list of guides has this. */
  readonly deprecated?: GuideFacts['deprecated'];
}

export interface GuideRow
  extends Pick<GuideLink, 'project' | 'path'>, Pick<EntryRow, 'title' | 'passage' | 'corrections' | 'via'> {
  /** The place in the whole list of entries and guides, from 1. */
  readonly position: number;
  /** The passage's line in the file, or 0 without a search. */
  readonly line: number;
  /** The day of its last commit, as `YYYY-MM-DD`. */
  readonly changed?: string | undefined;
  readonly facts?: GuideFacts | undefined;
  /** The paths of the folders above it in its project's tree, outermost first. */
  readonly folders?: readonly string[] | undefined;
}

/**
 * The response to `GET /v1/guide?project=…&path=…`. The status is 404 if the guide doesn't exist or the reader can't
 * see it, then with `held: true` if it awaits an operator, and 503 with a message if this node doesn't have the project's guides.
 */
export interface GuideDetail
  extends GuideLink, TextTargets, Pick<GuideRow, 'changed' | 'facts' | 'folders'>, Pick<ProjectRow, 'mirror'> {
  /** Untrusted Markdown without the title. Invisible characters are escaped. */
  readonly document: string;
  /** Where the document's lines are in the file. See `core/documents/guides/line-map.ts`. */
  readonly line_map: readonly (readonly [number, number])[];
  /** Its file on the code host. */
  readonly source_url?: string | undefined;
  /** All of the project's guides, ordered by path. `guides=none` leaves them out. */
  readonly guides?: readonly GuideLink[] | undefined;
}

/** Where the links in an entry or a guide lead, each looked up by how the text writes it. */
export interface TextTargets {
  /** To an entry, or to a page on the project's code host. */
  readonly paths: readonly (readonly [text: string, target: EntryLink | string])[];
  /** To one of the project's guides. These come before `paths`. */
  readonly guide_links?: readonly (readonly [text: string, target: GuideLink])[] | undefined;
  /** To a folder that has guides, but no README. Its path ends with a slash. These come before `paths` too. */
  readonly folder_links?: TextTargets['guide_links'];
  /** If the hub publishes its images. `listed` is missing until this node has read the repository. */
  readonly images?: { readonly page: ImagePage; readonly listed: readonly ListedImage[] | undefined } | undefined;
  /** The project's records that the text cites, such as `ADR-23`. */
  readonly citations: readonly (readonly [text: string, target: EntryLink])[];
}

/** A flag, an answer or a reply. */
interface NoteRow {
  readonly sequence: number;
  readonly kind: 'outdated' | 'wrong' | 'unflagged' | 'reply';
  readonly client: string;
  readonly at: string;
  /** Who did what, such as `ada answered`. */
  readonly summary: string;
  readonly text: string;
  /** Absent for plain text. */
  readonly format?: 'markdown' | undefined;
  readonly stance?: Stance | undefined;
  readonly open: boolean;
}

/** A full entry. Invisible characters in untrusted text are escaped. */
export interface EntryDetail extends EntryLink, LifecycleFields, TextTargets, Pick<EntryRow, 'reason' | 'reply_count'> {
  /** Set if the successor was itself retired, so that neither applies. */
  readonly successor_retired?: true | undefined;
  /** By this, the hub finds the entry's images. It isn't sent. */
  readonly record_hash?: string | undefined;
  /** If the number was that of a hidden first version, the IDs that a link with it may have. */
  readonly link_ids?: readonly string[];
  /** The text of a draft edit. All other fields have the text in effect. */
  readonly proposed_text?: string | undefined;
  readonly history: EntryHistory;
  /** The newest flags and answers, oldest first, and the number of earlier ones. */
  readonly notes: readonly NoteRow[];
  readonly omitted_notes: number;
  /** The newest replies, flags and answers, with all open flags, and the number of other ones. */
  readonly conversation: readonly NoteRow[];
  readonly omitted_from_conversation: number;
  /** The entry among those that it has replaced and that have replaced it, oldest first. Empty if there are none. */
  readonly chain: readonly ChainRow[];
  readonly id: string;
  readonly origin: string;
  readonly client: string;
  readonly timestamp: string;
  readonly digest: string;
  /** The last sequence number in the log. */
  readonly last: number;
  /** The status derived from the entry's text. */
  readonly standing: Standing;
  /** A decision's status field, such as `Accepted`. */
  readonly status?: string | undefined;
  readonly fields: readonly EntryField[];
  /** A record's front matter. Its first field starts with the same lines, as a code block. */
  readonly front_matter?: string | undefined;
  /** Present for a rule whose settings are valid. */
  readonly rule?: SharedRule | undefined;
  /** The marks that users have set on the entry. */
  readonly flags: readonly ('hidden' | 'outdated' | 'wrong')[];
  readonly warnings: readonly WarningRow[];
  /** The previous version. */
  readonly replaces?: EntryLink | undefined;
  /** The newest version. */
  readonly replaced_by?: EntryLink | undefined;
  /** Preceding entries from the same project. */
  readonly others: readonly EntryLink[];
}

export interface WebQuery {
  readonly q: string;
  readonly type?: EntryType | undefined;
  /** Unlike `type`, this tells rules from conventions. */
  readonly kind?: EntryKind | undefined;
  readonly project?: string | undefined;
  /** `guides=only` leaves out the entries. A type, a kind or a date leaves out the guides. Without `q`, only this lists them. */
  readonly guides?: 'only' | undefined;
  /** An inclusive date range, as `YYYY-MM-DD`. */
  readonly from?: string | undefined;
  readonly to?: string | undefined;
  /** The number of rows to skip. */
  readonly after: number;
}

export interface EntryList {
  /** The number of matches. A search counts at most {@link MAX_SEARCH_RESULTS} beyond the requested rows. */
  readonly total: number;
  /** The number of entries that this user may read. */
  readonly all: number;
  /** The number of matches for each type, kind and project, largest first. */
  readonly types: readonly (readonly [EntryType, number])[];
  readonly kinds: readonly (readonly [EntryKind, number])[];
  readonly projects: readonly (readonly [string, number])[];
  readonly rows: readonly EntryRow[];
  /**
   * Up to 12 guides among the best results. They all come with the first page, and `after` counts only `rows`. With
   * `guides=only`, `rows` is empty, `total` is 0, and `after` counts guides. Absent if the reader has no guides to search.
   */
  readonly guides?: readonly GuideRow[] | undefined;
  /** About how many guides `guides=only` finds, in a search up to {@link MAX_SEARCH_RESULTS}. */
  readonly guide_total?: number | undefined;
  /** Like `all` and `projects`, which leave guides out. */
  readonly guide_all?: number | undefined;
  readonly guide_projects?: EntryList['projects'] | undefined;
  /** Which projects' guides this node couldn't search. */
  readonly guide_notice?: string | undefined;
  /** The full entry for the first row, included to save a request. */
  readonly first?: EntryDetail | undefined;
  /** True while the hub is still reading its log, which means that a search may miss entries. */
  readonly incomplete: boolean;
  /** Why related results may be missing, on a hub with semantic search. */
  readonly notice?: string | undefined;
  /** Set if the results share only a few words with the query. */
  readonly weak_notice?: string | undefined;
  /** Says how many expired drafts a search left out. */
  readonly expired_notice?: string | undefined;
  /** Names the filters that have emptied a search. */
  readonly filter_notice?: string | undefined;
}

export const MAX_SEARCH_RESULTS = 48;

export interface ProjectRow {
  readonly project: string;
  readonly total: number;
  readonly types: readonly (readonly [EntryType, number])[];
  readonly kinds: readonly (readonly [EntryKind, number])[];
  /** Entry counts for the last {@link PROJECT_WEEKS} weeks, oldest first. */
  readonly weeks: readonly number[];
  readonly people: readonly string[];
  /** The date of the newest entry, as `YYYY-MM-DD`. */
  readonly last_at: string;
  /** When the project last shared an entry. An imported record can be years older than that. */
  readonly last_received_at: string;
  /** The number of guides, if any. A project with only guides has a `total` of 0, and the dates of its mirror's creation. */
  readonly guides?: number | undefined;
  /** Set for a mirrored project. */
  readonly mirror?: Pick<MirrorInfo, 'branch' | 'commit' | 'checked_at' | 'stale' | 'archived'> | undefined;
}

export const PROJECT_WEEKS = 26;

/** An entry in one of the overview's lists. */
export interface OverviewRow extends EntryLink, Pick<EntryRow, 'news_at'> {
  readonly origin: string;
  /** What the entry replaced, why it needs review, or a proposal's branch. */
  readonly note?: string | undefined;
  /** Set for a proposal without any activity for 90 days. */
  readonly quiet?: true;
}

export interface Overview {
  /** The number of projects that shared entries during `weeks`. */
  readonly projects: number;
  /**
   * One year of weeks, oldest first, each with its start date and its entry counts: `counts` in `ENTRY_TYPES` order, and
   * `kinds` in `ENTRY_KINDS` order.
   */
  readonly weeks: readonly {
    readonly day: string;
    readonly counts: readonly number[];
    readonly kinds: readonly number[];
  }[];
  /** The open proposals, except those of archived projects. The newest activity comes first. */
  readonly proposals: readonly OverviewRow[];
  readonly more_proposals: boolean;
  /** The most recent decisions and conventions that are still current. */
  readonly decided: readonly OverviewRow[];
  /** Entries that need review, most urgent first. */
  readonly look: readonly OverviewRow[];
}

export const OVERVIEW_WEEKS = 52;

export interface SignedIn {
  /** The hub's ID and public address, for links to entries. */
  readonly hub: string;
  readonly web_address?: string | undefined;
  /** The signed-in identity, such as `ada@laptop` or `operator`. */
  readonly name: string;
  /** The project whose hub connection was used to sign in. */
  readonly project?: string | undefined;
  readonly operator: boolean;
  readonly replies: ReplyAccess;
  /** Set if only a new link from an operator signs this browser in again. */
  readonly needs_link?: true | undefined;
}

/** Whether a session can reply, or why it can't. */
export type ReplyAccess = 'allowed' | 'reader' | 'old_session' | 'no_user';

export const FOR_YOU_PATH = '/v1/for-you';

/** An entry that has something for the signed-in user. */
export interface ForYouRow {
  /** The project and first ID, which stay the same when the entry is edited. */
  readonly key: string;
  readonly entry: EntryLink;
  readonly origin: string;
  /** When its newest item arrived. */
  readonly at: string;
  /** Reading the entry, or Done, moves the user's position here. */
  readonly position: Position;
  readonly unread: boolean;
  /** Who did what, such as `ada mentioned you`. */
  readonly summary: string;
  readonly quote: string;
  /** The position in the log of the note that is quoted, if the page should open there. */
  readonly note?: number | undefined;
  /** If the quote is from the entry's text, the name by which that mentions the user. */
  readonly name?: string | undefined;
  /** The open mentions. */
  readonly mentions: readonly MentionId[];
  /** The newest open flag, if it is the user's own entry. */
  readonly flag?: { readonly summary: string; readonly quote: string; readonly sequence: number } | undefined;
}

export interface ForYouList {
  /** Newest first. */
  readonly rows: readonly ForYouRow[];
  /** The open tasks that mention the user, newest first. */
  readonly tasks: readonly OverviewRow[];
  readonly more: boolean;
  readonly incomplete: boolean;
}

/** The hub's metrics sampling interval. One hour of samples is retained. */
export const SAMPLE_INTERVAL_MS = 15_000;
export const MAX_SAMPLES = 240;

export interface HubNode {
  readonly name: string;
  readonly state: 'leads' | 'follows' | 'behind' | 'away';
  /** The node's replication lag, in entries. */
  readonly behind: number;
  readonly free_bytes?: number | undefined;
  /** The latency of the node's last durable write. */
  readonly write_ms?: number | undefined;
  /** The round-trip time between the reporting node and this node. */
  readonly network_ms?: number | undefined;
  /** Why the node is unreachable or can't write. */
  readonly why?: string | undefined;
  /** The node's state at each sample, oldest first: `l` leader, `f` follower, `b` behind, `-` unreachable. */
  readonly lane: string;
}

export interface PersonRow {
  readonly name: string;
  readonly projects: readonly string[];
  /** Absent for clients registered with the admin token, because their owner was never invited. */
  readonly role?: Role | undefined;
  /** The date of the last connection, as `YYYY-MM-DD`. */
  readonly last_seen?: string | undefined;
  /** The most recent invitation that is still valid. */
  readonly invited?: { readonly expires_at: string; readonly by?: string | undefined } | undefined;
}

/** Hub health and usage data, for operators. */
export interface HubOverview {
  /**
   * Describes the external database and its durability. Absent if entries are stored in the nodes' data directories.
   */
  readonly database?: string | undefined;
  readonly head: number;
  /** The time of the newest sample. Samples are {@link SAMPLE_INTERVAL_MS} apart. */
  readonly at: string;
  readonly nodes: readonly HubNode[];
  readonly problems: readonly string[];
  /** The hidden entries that have a new version, and that version's number. */
  readonly hidden_updates?:
    | readonly { readonly origin: string; readonly id: string; readonly sequence: number }[]
    | undefined;
  /** The median and p99 publish latency, in ms. */
  readonly publish: readonly (readonly [number, number] | null)[];
  readonly shared: readonly number[];
  readonly listening: readonly number[];
  readonly people: readonly PersonRow[];
  /** Whether users must sign in with an account, so that they can't be invited. */
  readonly sso_required?: boolean | undefined;
}
