/** The interface that every kind of check implements. The kinds are listed in `check-kinds.ts`. */

import type { PathMatcher } from '../patterns/globs';
import type { Pattern, PatternScope } from '../patterns/patterns';
import type { FileRegions, SkipReason } from '../patterns/skip';
import type { ChangeCheck } from './change-check';
import type { CheckBase, SettingValue } from './check-base';
import type { CommitCheck } from './commit-check';
import type { RuleSetting } from './rule-settings';

/** Replaces part of a line. The offsets are zero-based UTF-16 code units in that line. */
export interface LineEdit {
  readonly start: number;
  readonly end: number;
  readonly text: string;
}

/** A match in a line. The line number is one-based, and the offsets are zero-based UTF-16 code units in that line. */
export interface LineMatch {
  readonly line: number;
  readonly start: number;
  readonly end: number;
  /** The rest of a match that spans lines, as whole lines. */
  readonly followingLines?: readonly string[] | undefined;
  /** Set if the match is skipped, and so isn't a violation. */
  readonly skipped?: SkipReason | undefined;
  /** The edits that fix the line. */
  readonly edits?: readonly LineEdit[] | undefined;
}

/** One version of a file, with normalized line endings. */
export interface ScannedFile {
  readonly path: string;
  readonly text: string;
  readonly getLines: () => readonly string[];
  readonly regions: FileRegions;
  /** Finds the first match in each line. The pattern must be one of the check's `linePatterns`. */
  readonly findLineMatches: (pattern: Pattern) => readonly LineMatch[];
  /** Searches the whole text. The pattern must be one of the check's `textPatterns`. */
  readonly contains: (pattern: Pattern) => boolean;
}

/** A violation that concerns the whole file. An ignore comment anywhere in the file allows it. */
export interface WholeFileFinding {
  /** What is wrong, such as "Nothing in this file matches: ^USER". */
  readonly detail: string;
  /** If set, a violation that the file already had counts as new when this number grows. */
  readonly amount?: number;
  readonly skipped?: SkipReason | undefined;
}

/** A check of one file's text. `check.ts` applies ignore comments, and decides which violations are new. */
export interface FileCheck extends CheckBase {
  readonly subject: 'file';
  /** The patterns to search for. They are declared in advance, so that one pass can serve many rules. */
  readonly linePatterns?: readonly Pattern[];
  readonly textPatterns?: readonly Pattern[];
  readonly findViolations: (file: ScannedFile) => readonly (LineMatch | WholeFileFinding)[];
}

export type Check = FileCheck | ChangeCheck | CommitCheck;

/** Compiles untrusted input and counts the work toward the project's limits. Both throw a `bad_data` HubError. */
export interface CheckCompiler {
  /** @param setting the name to show in errors */
  readonly compilePattern: (source: string, setting: string, scope: PatternScope) => Pattern;
  readonly compileGlobs: (globs: readonly string[]) => { readonly matches: PathMatcher; readonly size: number };
}

export interface CheckKind {
  /** The name of the setting. */
  readonly name: string;
  /** The kind to which this one adds settings. A change from one to the other is compared like a change of settings. */
  readonly extends?: string;
  /** One sentence that explains the setting in the editor. */
  readonly summary: string;
  /** The value that completion inserts, in the editor's snippet syntax. */
  readonly snippet: string;
  /**
   * Validates the setting.
   * @param message the `message` at the same level as the setting, which the caller adds to the checks
   * @throws HubError `bad_data`, which is reported with the setting's file and line
   */
  readonly read: (setting: RuleSetting, compiler: CheckCompiler, message: string | undefined) => readonly Check[];
  /**
   * Whether a check with the new value finds all that one with the old value does. Without this function, any
   * change to the value is reported as weakening the rule.
   */
  readonly isAtLeastAsStrict?: (newValue: SettingValue, oldValue: SettingValue) => boolean;
}
