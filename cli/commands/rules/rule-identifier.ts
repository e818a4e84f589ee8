/** Lets the rule commands accept the identifiers that lists of entries print. */

import { HubError } from '../../../core/base/errors';
import { findProject } from '../../../core/client/project/project-directory';
import { loadProjectRules } from '../../../core/client/rules/load-rules';
import { readProjectName } from '../../../core/client/state/connection-file';
import { userHome } from '../../../core/machine/files/platform';
import { sha256Hex } from '../../../core/machine/files/sha256';
import { getRuleEntryId, getRuleKey, RULE_ID_PREFIX, toRuleEntryId } from '../../../core/model/entry/rule-id';
import { refersToRule } from '../../../core/rules/formats/model';
import type { CommandContext } from '../common/command-context';

type IoContext = Pick<CommandContext, 'io'>;

/**
 * Turns `#12` or `12` into a reference such as `web/rule:no-console`.
 * @throws HubError `usage` for another entry
 */
export async function resolveRuleNumber(text: string, context: IoContext): Promise<string> {
  if (!/^#?\d+$/.test(text)) return text;
  const { entry } = await (await import('../common/entry-lookup')).resolveEntry(text, context);
  const { id, kind, origin = '' } = entry;
  if (kind !== 'rule') throw new HubError('usage', `#${text.replace('#', '')} is a ${kind}, not a rule.`);
  return `${origin}/${getRuleEntryId(id) ?? id}`;
}

/**
 * Turns `#12`, `rule:no-console` or `<project>/no-console` into the ID that `ctx rules` shows. Any other text, such as
 * a path, is returned as it is.
 */
export async function toRuleReference(text: string, context: IoContext): Promise<string> {
  const { cwd, env } = context.io;
  // Matches a number (`#12`), an entry ID (`shop/rule:no-todo`) or a project's rule (`shop/no-todo`).
  const mayBeIdentifier = /^#?\d+$|^(?:[^/]+\/)?rule:|^[^/]+\/[^/.]+$/i.test(text);
  const paths = mayBeIdentifier ? findProject(cwd, userHome(env)) : undefined;
  if (paths === undefined) return text;

  const { config, set } = loadProjectRules(paths.root);
  if (set.rules.some((rule) => refersToRule(text, rule))) return text;

  // The reference is `<origin>/<id>` or only `<id>`. Find the rule that has this entry ID and comes from that project.
  const [id = '', origin] = (await resolveRuleNumber(text, context)).toLowerCase().split('/').reverse();
  const ruleId = getRuleEntryId(id) ?? toRuleEntryId(id.replace(RULE_ID_PREFIX, ''), sha256Hex);
  const project = await readProjectName(paths, env, () => undefined);
  const getOrigin = (source: string | undefined): string =>
    source === undefined ? project : (config.sources.find(({ name }) => name === source)?.project ?? source);
  const matchingRule = set.rules.find(
    ({ name, source }) =>
      toRuleEntryId(name, sha256Hex) === ruleId &&
      (origin === undefined || [source, getOrigin(source)].includes(origin)),
  );
  if (matchingRule !== undefined) return origin === undefined ? matchingRule.name : matchingRule.id;

  // An exception may refer to a rule that no longer exists.
  return id.startsWith(RULE_ID_PREFIX) ? `${origin === undefined ? '' : `${origin}/`}${getRuleKey(ruleId)}` : text;
}

export async function toRuleReferences(texts: readonly string[], context: IoContext): Promise<string[]> {
  const references: string[] = [];
  for (const text of texts) references.push(await toRuleReference(text, context));
  return references;
}
