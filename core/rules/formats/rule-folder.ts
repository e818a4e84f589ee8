/** Parses the files in rule folders. Each file produces a rule or a problem, or is skipped with a reason. */

import { getTextBeforeFence } from '../../base/code-fence';
import { requireText } from '../../base/decode';
import { HubError } from '../../base/errors';
import { findConflictMarkerLine } from '../../model/context-files/conflict-markers';
import { hasBinaryExtension } from '../base/lfs';
import { MAX_RULES, MAX_TOTAL_RULE_SIZE } from '../base/limits';
import { hasChecks, type Rule, type RuleProblem, RULES_DIR } from './model';
import { getRuleNameFromPath, parseRuleFile, type RuleLocation } from './rule-file';

export interface RuleFolderFile extends Pick<RuleLocation, 'hasFolderScope' | 'isLenient'> {
  /** The path to show in messages. */
  readonly file: string;
  readonly pathInFolder: string;
  /** Reads the file. Called only for Markdown files. If it throws a HubError, the error is reported as a problem. */
  readonly read: () => Uint8Array;
}

export interface SkippedRuleFile {
  readonly file: string;
  readonly reason: string;
}

export interface ParsedRuleFolders {
  readonly rules: Rule[];
  readonly problems: RuleProblem[];
  readonly skippedFiles: SkippedRuleFile[];
}

const README_REASON = 'a README';

/** Warns about skipped files that may be meant as rules. Other tools' folders can contain anything. */
export const listSkippedFileProblems = (skippedFiles: readonly SkippedRuleFile[]): RuleProblem[] =>
  skippedFiles
    .filter(
      ({ file, reason }) => file.startsWith(`${RULES_DIR}/`) && reason !== README_REASON && !hasBinaryExtension(file),
    )
    .map(({ file, reason }) => ({
      file,
      line: 1,
      severity: 'warning',
      message: `Not read as a rule: ${reason}. Make it a rule in a .md file, or move it out of ${RULES_DIR}.`,
    }));

function readRule({ file, read, hasFolderScope, isLenient }: RuleFolderFile, name: string, source: string | undefined) {
  const createFailure = (message: string, line = 1) => ({
    rule: undefined,
    compiledSize: 0,
    problems: [{ file, line, severity: 'error', message } as const],
  });
  try {
    const text = requireText(read());
    // A rule about merge conflicts may include conflict markers in a code block.
    const conflictLine = findConflictMarkerLine(getTextBeforeFence(text));
    return conflictLine === undefined
      ? parseRuleFile(text, { file, name, source, hasFolderScope, isLenient })
      : createFailure('Resolve this merge conflict.', conflictLine);
  } catch (error) {
    if (error instanceof HubError) return createFailure(error.message);
    throw error;
  }
}

/** @param files in order of precedence. If two rules have the same name, the first one wins. */
export function parseRuleFolders(files: readonly RuleFolderFile[], source?: string): ParsedRuleFolders {
  const rulesByName = new Map<string, Rule>();
  const problems: RuleProblem[] = [];
  const skippedFiles: SkippedRuleFile[] = [];

  const candidates: { folderFile: RuleFolderFile; name: string }[] = [];
  for (const folderFile of files) {
    const { file, pathInFolder } = folderFile;
    const name = getRuleNameFromPath(pathInFolder);
    if (name === undefined) skippedFiles.push({ file, reason: 'not a Markdown file' });
    else if (/(?:^|\/)readme\.(?:md|mdc)$/i.test(pathInFolder)) skippedFiles.push({ file, reason: README_REASON });
    else candidates.push({ folderFile, name });
  }

  const excessFile = candidates[MAX_RULES];
  if (excessFile !== undefined) {
    const message = `Found ${candidates.length} rule files, but the limit is ${MAX_RULES}. None of them were read.`;
    return {
      rules: [],
      problems: [{ file: excessFile.folderFile.file, line: 1, severity: 'error', message }],
      skippedFiles,
    };
  }

  let totalSize = 0;
  for (const { folderFile, name } of candidates) {
    const { file } = folderFile;
    const { rule, problems: fileProblems, compiledSize } = readRule(folderFile, name, source);
    totalSize += compiledSize;
    if (totalSize > MAX_TOTAL_RULE_SIZE) {
      const limitText = `${MAX_TOTAL_RULE_SIZE} characters of patterns and globs`;
      const message = `The rules exceed ${limitText}. This and later rules were not read.`;
      problems.push({ file, line: 1, severity: 'error', message });
      break;
    }

    const existingRule = rulesByName.get(name);
    problems.push(...fileProblems);
    if (rule === undefined) {
      if (fileProblems.length === 0) skippedFiles.push({ file, reason: 'no text' });
    } else if (existingRule === undefined) rulesByName.set(name, rule);
    else if (hasChecks(rule)) {
      const message = `${existingRule.file} has the same name. Rename one of them.`;
      problems.push({ file, line: 1, severity: 'error', message });
    } else {
      // Many projects keep a separate copy of each rule for each agent they use.
      skippedFiles.push({ file, reason: `same name as ${existingRule.file}` });
    }
  }
  return { rules: [...rulesByName.values()], problems, skippedFiles };
}
