/**
 * The plain data about rules that the language server sends to the extension. A source is a Git repository or a hub
 * project whose rules this project follows. Its rules are "pinned": one version of them is copied into
 * `.context/followed/`.
 */

import type { Rule, RuleProblem, RuleSeverity } from '../../core/rules/formats/model';
import type { SummarizedRule } from '../../core/rules/formats/rule-summary';
import type { MatchList } from '../language/rules/rule-matches';

export interface RuleDetails {
  readonly id: string;
  readonly name: string;
  /** Undefined for the project's own rules. */
  readonly source: string | undefined;
  readonly title: string;
  /** The start of the rule's text. Untrusted. */
  readonly excerpt: string;
  /** The rule's globs, or a description of when it applies. */
  readonly scope: string;
  /** Undefined if the rule has no checks. */
  readonly severity: RuleSeverity | undefined;
  /** A one-line description of each check. Untrusted. */
  readonly checks: readonly string[];
  /** Why the rule is turned off, if it is. */
  readonly off: string | undefined;
  /** Whether `rules.yml` turns the rule off, at least for some files. */
  readonly hasException: boolean;
  /** The absolute path of the file that defines the rule. */
  readonly path: string;
  readonly line: number;
  /** The root folder of the project in which the rule applies. */
  readonly root: string;
  /** The entry ID and content hash that the rule has when it is shared. Undefined for a followed rule. */
  readonly entry: { readonly id: string; readonly sha256: string } | undefined;
}

export interface SourceInfo {
  readonly name: string;
  /** The project on the hub. Undefined for a Git source. */
  readonly project: string | undefined;
  readonly git: string | undefined;
  /** Changes whenever the source's settings or its pinned file change. */
  readonly fingerprint: string;
}

export interface RulesSnapshot {
  readonly rules: readonly RuleDetails[];
  readonly sources: readonly SourceInfo[];
  /** Rule folders besides `.context/rules`, relative to the project. */
  readonly folders: readonly string[];
  readonly problems: readonly RuleProblem[];
  /** The IDs of pinned rules that the local cache reports as retracted. */
  readonly retracted: readonly string[];
}

/** A change to one rule. A text is empty if the rule was added, removed or withheld. */
export interface RuleTextChange {
  readonly title: string;
  /** For example, "Rule timestamptz, changed by ada@laptop". */
  readonly description: string;
  readonly oldText: string;
  readonly newText: string;
}

/** Changes for the user to review. All text is untrusted. */
export interface ChangeList {
  /** For example, "platform updated 2 rules". */
  readonly summary: string;
  /** Warnings, as plain text. */
  readonly notes: readonly string[];
  readonly changes: readonly RuleTextChange[];
}

/** An update that was fetched but not written. A new source lists no changes, because it has a {@link SourceOffer}. */
export interface PendingUpdate extends ChangeList {
  /** Identifies the exact text that accepting the update writes. */
  readonly id: string;
  readonly source: string;
  /** Whether the project doesn't follow the source yet. */
  readonly isNewSource: boolean;
  /** The IDs of pinned rules whose text was retracted or hidden. */
  readonly withheld: readonly string[];
}

/** One of a project's rules by its ID, or a rule that another project has shared. */
export type RuleReference =
  | { readonly id: string }
  | { readonly content: string; readonly origin: string; readonly source: string };

/** What a rule's page shows. All text is untrusted. */
export interface RulePageData extends Pick<Rule, 'id' | 'name' | 'title' | 'body'>, SummarizedRule {
  /** Where the rule comes from, and its version. */
  readonly source: string;
  readonly exceptions: readonly string[];
}

/** The rules of a source that the project doesn't follow yet. */
export interface SourceOffer {
  readonly rules: readonly RulePageData[];
  /** Warnings, as plain text. */
  readonly notes: readonly string[];
}

/** A rule that hasn't been written yet. */
export interface NewRulePreview {
  readonly rule: RulePageData;
  /** The text of the rule's file. */
  readonly text: string;
  /** Undefined if the rule has no check. */
  readonly matches: MatchList | undefined;
}
