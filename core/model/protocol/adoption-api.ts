/** The adoption report, as returned by `GET /v1/rules` and printed by `ctx rules adoption --json`. */

/** `pinned` replaces `current` and `behind` for a Git source, because the hub doesn't know the repository's state. */
export const ADOPTION_STATES = ['current', 'behind', 'pinned', 'off', 'not_following'] as const;
export type AdoptionState = (typeof ADOPTION_STATES)[number];
type FollowerState = Exclude<AdoptionState, 'off' | 'not_following'>;

export interface AdoptionQuery {
  readonly source?: string | undefined;
  readonly rule?: string | undefined;
  readonly project?: string | undefined;
}

export interface ReportedException {
  /** The rule's name, without its source. */
  readonly rule: string;
  /** Untrusted text. */
  readonly reason: string;
  /** Untrusted globs. An empty list means the whole project. */
  readonly paths: readonly string[];
  /** The last day on which the exception applies, as `YYYY-MM-DD`. */
  readonly until: string | null;
  /** Whether one of the project's own rules replaces the followed rule. */
  readonly override: boolean;
}

export interface Follower {
  readonly project: string;
  readonly state: FollowerState;
  /** The pinned version: a position in the log such as `#12`, or an abbreviated commit hash. */
  readonly version: string;
  /** The number of rules that an update would add, change or remove. */
  readonly outdated: number;
  /** How many of the source's rules the project follows, and how many the source has. */
  readonly followed_rules: number;
  readonly source_rules: number;
  /** Whether the project's repository token published the adoption entry. */
  readonly reviewed: boolean;
  /** The adoption entry's ID and position in the log. */
  readonly id: string;
  readonly sequence: number;
  readonly reported_at: string;
  /** The exceptions that haven't expired. */
  readonly exceptions: readonly ReportedException[];
}

export interface RuleAdoption {
  readonly rule: string;
  /** The title and log position of the current version. Null for a Git source. */
  readonly title: string | null;
  readonly sequence: number | null;
  /** The number of projects in each state. */
  readonly counts: Readonly<Record<AdoptionState, number>>;
  /** The number of projects that apply the rule except for some paths. */
  readonly partly_off: number;
}

/** The state of one rule in one project. */
export interface RuleStatus {
  readonly project: string;
  readonly rule: string;
  readonly state: AdoptionState;
  readonly exceptions: readonly ReportedException[];
}

export interface SourceAdoption {
  /** A project name, or a Git address without its scheme, user and `.git` suffix. */
  readonly source: string;
  readonly kind: 'hub' | 'git';
  /** The number of projects in each state. */
  readonly counts: Readonly<Record<FollowerState | 'not_following', number>>;
  readonly projects: readonly Follower[];
  readonly not_following: readonly string[];
  readonly rules: readonly RuleAdoption[];
  /** Present if the query selects a rule or a project. */
  readonly statuses?: readonly RuleStatus[];
}

export interface AdoptionReport {
  readonly sources: readonly SourceAdoption[];
}
