/** Reads a commit's rules, and the adoption reports for the sources that it follows. */

import { requireText } from '../../../core/base/decode';
import { isInFolder } from '../../../core/documents/records/paths';
import { isPrivateRule } from '../../../core/documents/records/private-files';
import { sha256Hex } from '../../../core/machine/files/sha256';
import { toAdoptionKey } from '../../../core/model/entry/adoption-id';
import { toRuleEntryId } from '../../../core/model/entry/rule-id';
import { formatAdoptionEntry } from '../../../core/rules/adoption/adoption-entry';
import { describeAdoption } from '../../../core/rules/adoption/adoption-facts';
import { MAX_FOLLOWED_FILE_BYTES, MAX_RULE_FILE_BYTES } from '../../../core/rules/base/limits';
import { EMPTY_RULES_CONFIG, parseRulesConfig, type RulesConfig } from '../../../core/rules/formats/config';
import { describeSourceSettings, getFollowedFile, parseFollowedFile } from '../../../core/rules/formats/followed-file';
import { type RuleProblem, RULES_CONFIG_FILE, RULES_DIR } from '../../../core/rules/formats/model';
import { getRuleNameFromPath } from '../../../core/rules/formats/rule-file';
import { parseRuleFolders, type RuleFolderFile } from '../../../core/rules/formats/rule-folder';
import { getRuleForms } from '../../../core/stored-forms/shares/commented-rule';
import type { FileProblem } from '../messages';
import type { TipItem } from '../tip/tip';
import { LINK_MESSAGE, type TipFiles, tryRead } from '../tip/tip-files';

/** Matches a path with a part that starts with a dot, such as `.drafts/a.md`, or one below `node_modules`. */
const HIDDEN_PATH = /(?:^|\/)(?:\.|node_modules\/)/;

export interface TipRules {
  readonly items: readonly TipItem[];
  /** Returns the ID that a rule had while it was in this file. */
  readonly findRuleId: (file: string) => string | undefined;
  /** While there are any, a missing rule may just be unreadable. */
  readonly ruleProblems: readonly FileProblem[];
  readonly adoptionProblems: readonly FileProblem[];
}

const listErrors = (problems: readonly RuleProblem[]): FileProblem[] =>
  problems
    .filter(({ severity }) => severity === 'error')
    .map(({ file, line, message }) => ({ file, message: `Line ${line}: ${message}` }));

async function readText(files: TipFiles, file: string, maxBytes: number, problems: FileProblem[]) {
  const read = await files.readOne(file, maxBytes);
  const report = (message: string): void => void problems.push({ file, message });
  return read && tryRead(() => requireText(read()), report);
}

async function readConfig(files: TipFiles, problems: FileProblem[]): Promise<RulesConfig> {
  const misnamedFile = RULES_CONFIG_FILE.replace(/yml$/, 'yaml');
  if (files.exists(misnamedFile))
    problems.push({ file: misnamedFile, message: `It isn't read. Rename it to ${RULES_CONFIG_FILE}.` });
  const text = await readText(files, RULES_CONFIG_FILE, MAX_RULE_FILE_BYTES, problems);
  if (text === undefined) return EMPTY_RULES_CONFIG;
  const parsedConfig = parseRulesConfig(text);
  problems.push(...listErrors(parsedConfig.problems));
  return parsedConfig.config;
}

async function readRuleFolder(files: TipFiles, folder: string, problems: FileProblem[]): Promise<RuleFolderFile[]> {
  const link = files.findLink(folder);
  if (link !== undefined) problems.push({ file: link, message: LINK_MESSAGE });
  else if (folder !== RULES_DIR && !files.hasFolder(folder))
    problems.push({
      file: folder,
      message: `${RULES_CONFIG_FILE} names this folder, but the project doesn't have it.`,
    });

  const toPathInFolder = (file: string): string => file.slice(folder.length + 1);
  const paths = files.paths.filter((file) => file.startsWith(`${folder}/`) && !HIDDEN_PATH.test(toPathInFolder(file)));
  for (const file of paths.filter(files.isLink)) problems.push({ file, message: LINK_MESSAGE });
  const rulePaths = paths.filter((file) => !files.isLink(file) && getRuleNameFromPath(file) !== undefined);
  const contents = await files.read(rulePaths.sort(), MAX_RULE_FILE_BYTES);
  return [...contents].map(([file, read]) => ({ file, pathInFolder: toPathInFolder(file), read }));
}

export async function readTipRules(files: TipFiles, project: string): Promise<TipRules> {
  const configProblems: FileProblem[] = [];
  const config = await readConfig(files, configProblems);
  const ruleProblems = [...configProblems];
  const adoptionProblems = [...configProblems];

  const folders = [...new Set([RULES_DIR, ...config.folders.map(({ path }) => path)])];
  const ruleFiles = new Map<string, RuleFolderFile>();
  for (const folder of folders)
    for (const ruleFile of await readRuleFolder(files, folder, ruleProblems))
      if (!ruleFiles.has(ruleFile.file)) ruleFiles.set(ruleFile.file, ruleFile);

  const { rules, problems } = parseRuleFolders([...ruleFiles.values()]);
  ruleProblems.push(...listErrors(problems));
  const items = rules.map((rule): TipItem => {
    const id = toRuleEntryId(rule.name, sha256Hex);
    const { content, legacyContents = [] } = getRuleForms(rule);
    const { file } = rule;
    const isPrivate = isPrivateRule(file, requireText(ruleFiles.get(file)?.read() ?? Buffer.of()), folders);
    return { kind: 'rule', id, type: 'convention', content, formerContents: legacyContents, file, isPrivate };
  });

  // A typo in the configuration would make a source look unfollowed.
  for (const source of configProblems.length === 0 ? config.sources : []) {
    const file = getFollowedFile(source.name);
    const text = await readText(files, file, MAX_FOLLOWED_FILE_BYTES, adoptionProblems);
    const { pinned } = parseFollowedFile(source.name, text ?? '', sha256Hex);
    if (pinned?.settings !== describeSourceSettings(source)) {
      adoptionProblems.push({ file, message: 'It is missing or out of date. Run "ctx rules update", and commit it.' });
      continue;
    }
    const content = formatAdoptionEntry(
      project,
      source.name,
      describeAdoption(source, pinned, config.exceptions, rules),
    );
    items.push({ kind: 'adoption', id: toAdoptionKey(source.name, sha256Hex), type: 'convention', content, file });
  }

  const findRuleId = (file: string): string | undefined => {
    const folder = folders.find((candidate) => isInFolder(file, candidate));
    const name = folder && getRuleNameFromPath(file.slice(folder.length + 1));
    return name && toRuleEntryId(name, sha256Hex);
  };
  return { items, findRuleId, ruleProblems, adoptionProblems };
}
