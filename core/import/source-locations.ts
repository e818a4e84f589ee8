/** Where people keep decisions and instructions, by the names of files and folders. Pure. */
import { normalizeFieldName } from './field-names';

const INSTRUCTIONS = 'agents?|claude|gemini|qwen|warp|copilot-instructions';
const GUIDES =
  'conventions?|guidelines|cod(?:e|ing)[-_ ]?(?:style|standards?|guidelines)|style[-_ ]?guide|best[-_ ]practices';
/** `.cursorrules`, `.goosehints`; `.cursor/rules/x.mdc`, `.github/instructions/x.instructions.md`, `.clinerules/x.md` */
const RULES =
  String.raw`\.(?:cursor|windsurf|cline|roo|goose|kilocode)(?:rules|hints)(?:[._-][^/]*)?|[^/]+\.(?:mdc|instructions\.md)|` +
  String.raw`\.[\w-]+\/(?:[^/]+\/)*(?:rules|instructions|steering|guidelines)(?:-\w+)?(?:\/.+|\.md)|\.\w+rules\/.+`;

const MEANT_FOR_AGENTS = new RegExp(`(?:^|/)(?:(?:${INSTRUCTIONS})\\.md|${RULES})$`, 'i');
const GUIDELINES = new RegExp(
  `(?:^|/)(?:(?:${INSTRUCTIONS}|${GUIDES})(?:[._-][^/]*)?|conventions/[^/]+|${RULES})$`,
  'i',
);

export const isGuide = (file: string): boolean => new RegExp(`(?:^|/)(?:${GUIDES})[^/]*$`, 'i').test(file);

export const isGuidelines = (file: string): boolean => GUIDELINES.test(file);

const RULE = new RegExp(`(?:^|/)(?:${RULES})$`, 'i');

/** Whether a file was written for agents only, such as `.cursor/rules/tests.mdc`. */
export const isRuleFile = (file: string): boolean => RULE.test(file);

/** The folder whose files the instructions of a subfolder are for. */
export const getRulesScope = (file: string): string | undefined =>
  /^([^.].*?)\/(?:\..+|(?:agents?|claude|gemini|qwen)\.md)$/i.exec(file)?.[1];

/** A numbered or dated name is that of a decision record, even if its sections have other names. */
export const isNumbered = (name: string): boolean => /^(?:(?:adr|rfc|tep|dr|decision)[-_ ]?)?\d{2,8}[-_ ]/i.test(name);

const DECISIONS =
  /decision|(?:^|[/_ .-])adrs?(?:[/_ .-]|$)|entscheid|décision|decisi[oó]n|decis[oõ]es|beslissing|decyzj|決定|决策/i;

export const isDecisionsName = (name: string): boolean => DECISIONS.test(name);

const LOG =
  /(?:^| )(?:decisions|logs?|records|adrs?|entscheidungen|decisiones|decisoes|decisioni|beslissingen|decyzje)$|^(?:決定|决策|决定)/;

/** Whether a title is that of a log, and of no decision. */
export function isLogTitle(title: string): boolean {
  const plain = normalizeFieldName(title);
  return LOG.test(plain) && !/^(?:record|use|keep|write|adopt)\b/.test(plain);
}

/** Whether the title of a chapter says that it has decisions below it. */
export const isDecisionsTitle = (title: string): boolean =>
  isDecisionsName(title) && (isLogTitle(title) || normalizeFieldName(title).endsWith('entscheidungen'));

export const isIndexFile = (name: string): boolean => /^(?:readme|index|summary|toc|contents)\.\w+$/i.test(name);

export const isImportable = (file: string): boolean =>
  /\.(?:md|markdown|mdown|mkd|mdx|mdc|adoc|asciidoc|asc|rst|rest)$/i.test(file);

/** Texts in other formats, which a person would miss. */
export const isUnsupportedFormat = (file: string): boolean =>
  /\.(?:txt|rtf|docx?|odt|pdf|html?|org|textile|wiki|pages)$/i.test(file);

/** Folders and files of `architecture-decisions/`, `docs/adr/`, `adr-007-x.md`, `arc42.md`, `DECISIONS.md`, `decisionLog.md`, `09_architecture_decisions.md`. */
const KEPT_DECISIONS =
  /(?:^|\/)(?:(?:\w+[-_ ])?(?:adrs?|decisions?|decision[-_ ]?(?:records?|log)s?)\/[^/]+|(?:[\w-]+[-_ ])?decisions?(?:[-_ ]?(?:log|records?))?\.\w+|rfcs?\/(?:\d[^/]*\/)?\d[^/]*|adrs?[-_ ]?\d[^/]*|arc42\.\w+)$/i;

/** Copies, samples and other people's work. */
const NOT_OWN =
  /(?:^|\/)(?:node_modules|vendor|third[-_]party|fixtures?|test-?data|samples?|templates?|dist|build|\.context)\//i;

/** Whether to look into a file that nobody has named. */
export function isDefaultLocation(file: string): boolean {
  if (NOT_OWN.test(file)) return false;
  return MEANT_FOR_AGENTS.test(file) || (isImportable(file) && KEPT_DECISIONS.test(file));
}
