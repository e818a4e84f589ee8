/** Leads from a project's written guidelines to rules. `ctx init`, `ctx import` and `ctx rules` print this advice. */
import type { ProgramIo } from '../../core/base/program-io';
import { pluralize } from '../../core/base/units';
import { loadProjectRules } from '../../core/client/rules/load-rules';
import { hasChecks, RULES_CONFIG_FILE } from '../../core/rules/model';
import { sanitizeLine } from '../common/output';
import { findGuidelineSources } from '../../core/client/project/guideline-sources';

const MAX_NAMED = 3;

function nameSome(paths: readonly string[]): string {
  const others = paths.length - MAX_NAMED;
  const names = others > 0 ? [...paths.slice(0, MAX_NAMED), pluralize(others, 'other file')] : paths;
  return new Intl.ListFormat('en-GB').format(names);
}

/** @returns paragraphs of lines, which aren't sanitized yet */
export async function listGuidelineAdvice(root: string, rules = loadProjectRules(root)): Promise<string[][]> {
  const { instructionFiles, ruleFolders } = await findGuidelineSources(root);
  const listed = rules.config.folders.map(({ path }) => path);
  const unused = ruleFolders.filter((folder) => !listed.some((path) => `${path}/`.startsWith(`${folder}/`)));
  const found = [...instructionFiles, ...ruleFolders];
  const useFolders = [
    `To use the rules in ${nameSome(unused)} where they are, set this in ${RULES_CONFIG_FILE}:`,
    `  folders: [${[...listed, ...unused].join(', ')}]`,
  ];
  const draftRules = [
    `Found guidelines in ${nameSome(found)}. Nothing checks them yet.`,
    'To turn them into checks, tell your AI agent: Run "ctx rules --draft" and follow it.',
  ];
  return [
    ...(unused.length > 0 ? [useFolders] : []),
    ...(found.length > 0 && !rules.localRules.some(hasChecks) ? [draftRules] : []),
  ];
}

export async function printGuidelineAdvice(root: string, io: ProgramIo): Promise<void> {
  for (const lines of await listGuidelineAdvice(root)) io.stderr(`\n${lines.map(sanitizeLine).join('\n')}\n`);
}
