/** Recognizes decision records and instruction files by their file and folder names. */

import { normalizeFieldName } from './field-names';

const INSTRUCTION_NAMES = 'agents?|claude|gemini|qwen|warp|copilot-instructions';
const GUIDE_NAMES =
  'conventions?|guidelines|cod(?:e|ing)[-_ ]?(?:style|standards?|guidelines)|style[-_ ]?guide|best[-_ ]practices';
/**
 * Matches rule files: `.cursorrules`, `.goosehints`, `.cursor/rules/x.mdc`, `.github/instructions/x.instructions.md`,
 * `.clinerules/x.md`, and the sources of generated instruction files, such as `.ruler/x.md`.
 */
const RULE_PATHS =
  String.raw`\.(?:cursor|windsurf|cline|roo|goose|kilocode)(?:rules|hints)(?:[._-][^/]*)?|[^/]+\.(?:mdc|instructions\.md)|` +
  String.raw`\.[\w-]+\/(?:[^/]+\/)*(?:rules|instructions|steering|guidelines)(?:-\w+)?(?:\/.+|\.md)|\.\w+rules\/.+|` +
  String.raw`\.rules|(?:\.rules|\.?ai-rules|\.ruler)\/(?!(?:skills|agents|commands)\/|(?:agents|readme)\.md$).+\.md`;

const AGENT_FILE = new RegExp(`(?:^|/)(?:(?:${INSTRUCTION_NAMES})\\.md|${RULE_PATHS})$`, 'i');
const GUIDELINE_FILE = new RegExp(
  `(?:^|/)(?:(?:${INSTRUCTION_NAMES}|${GUIDE_NAMES})(?:[._-][^/]*)?|conventions/[^/]+|${RULE_PATHS})$`,
  'i',
);

/** Whether a file is named like a guide for writing code, such as `style-guide.md` or `CONVENTIONS.md`. */
export const isGuide = (file: string): boolean => new RegExp(`(?:^|/)(?:${GUIDE_NAMES})[^/]*$`, 'i').test(file);

export const isGuidelineFile = (file: string): boolean => GUIDELINE_FILE.test(file);

/**
 * Whether a file is in a "theme folder", such as `.context/decisions/money.md`, to which the original ctx moves
 * entries.
 */
export const isInThemeFolder = (file: string): boolean =>
  /^\.context\/(?:decisions|learnings|conventions)\//.test(file);

const RULE_FILE = new RegExp(`(?:^|/)(?:${RULE_PATHS})$`, 'i');

/** Whether a file was written for agents only, such as `.cursor/rules/tests.mdc`. */
export const isRuleFile = (file: string): boolean => RULE_FILE.test(file);

/** Returns the folder that a nested instruction file applies to: `web` for `web/AGENTS.md`. */
export const getRulesScope = (file: string): string | undefined =>
  /^([^.].*?)\/(?:\..+|(?:agents?|claude|gemini|qwen)\.md)$/i.exec(file)?.[1];

/**
 * Whether a file name starts with a number or a date. A file named this way counts as a decision record even if its
 * sections are nonstandard.
 */
export const isNumberedName = (name: string): boolean =>
  /^(?:(?:adr|rfc|tep|dr|decision)[-_ ]?)?\d{2,8}[-_ ]/i.test(name);

const DECISION_WORD =
  /decision|(?:^|[/_ .-])adrs?(?:[/_ .-]|$)|entscheid|décision|decisi[oó]n|decis[oõ]es|beslissing|decyzj|決定|决策/i;

export const isDecisionsName = (name: string): boolean => DECISION_WORD.test(name);

/** Matches a title that ends as "Architecture decisions" and "Decision log" do. */
const LOG_TITLE =
  /(?:^| )(?:decisions|logs?|records|adrs?|entscheidungen|decisiones|decisoes|decisioni|beslissingen|decyzje)$|^(?:決定|决策|决定)/;

/** Whether a title belongs to a decision log rather than to a single decision. */
export function isLogTitle(title: string): boolean {
  const normalizedTitle = normalizeFieldName(title);
  // "Record architecture decisions" is the title of a single decision.
  return LOG_TITLE.test(normalizedTitle) && !/^(?:record|use|keep|write|adopt)\b/.test(normalizedTitle);
}

/** Whether a chapter title indicates that the chapter contains decisions. */
export const isDecisionsTitle = (title: string): boolean =>
  isDecisionsName(title) && (isLogTitle(title) || normalizeFieldName(title).endsWith('entscheidungen'));

export const isIndexFile = (name: string): boolean => /^(?:readme|index|summary|toc|contents)\.\w+$/i.test(name);

/** Whether a file is Markdown, AsciiDoc or reStructuredText, by its extension. */
export const isImportable = (file: string): boolean =>
  /\.(?:md|markdown|mdown|mkd|mdx|mdc|adoc|asciidoc|asc|rst|rest)$/i.test(file);

/** Whether a file is a document in an unsupported format, which should be reported to the user. */
export const isUnsupportedFormat = (file: string): boolean =>
  /\.(?:txt|rtf|docx?|odt|pdf|html?|org|textile|wiki|pages)$/i.test(file);

/** Matches folders with samples or templates, even inside a folder of decision records. */
export const SAMPLE_FOLDER =
  /(?:^|\/)(?:[._]*(?:(?:tests?[-_])?fixtures?|test[-_]?data|samples?|templates?)_*|node_modules|\.context)\//i;
/** Matches folders with copies and third-party content. */
const VENDORED_FOLDER = /(?:^|\/)(?:vendor|third[-_]party|dist|build|(?=[^/]*\{\{)[^/]+)\//i;
/** Matches folders that may have their own instruction files, but whose decision records are only test data. */
const TEST_FOLDER =
  /(?:^|\/)(?:(?:integration|unit|e2e|acceptance|functional|smoke|system|[\w.-]+[-_.])?tests?|spec\/(?:dummy|support)|__\w+__|e2e|examples?|demos?|skeleton|(?:sample|example)[-_](?:projects?|repos?|apps?))\//i;

/** Matches a ctx project's own and followed rules, which would be duplicated as conventions. */
const CTX_RULES = /(?:^|\/)\.context\/(?:rules|followed)\//;

const INSTRUCTION_NAME = new RegExp(`^(?:${INSTRUCTION_NAMES})\\.md$`, 'i');
const MANUAL_FOLDER =
  /(?:^|\/)(?:docs?|documentation|manual|guides?|reference|wiki|website|site|content|pages|blog|agents)\//i;

/**
 * Whether a file only shares its name with an instruction file, as `docs/models/gemini.md` does. Agents look for names
 * in capitals, although some teams write `agents.md` and `claude.md` next to their code.
 */
function isManualPage(file: string): boolean {
  const name = file.slice(file.lastIndexOf('/') + 1);
  if (name === file || !INSTRUCTION_NAME.test(name) || /^[A-Z]+\.|^copilot/.test(name)) return false;
  if (RULE_FILE.test(file) || /(?:^|\/)\.[\w-]+\/[^/]+$/.test(file)) return false;
  return MANUAL_FOLDER.test(file) || !/^(?:agents|claude)\./i.test(name);
}

const AGENT_RULE_FOLDER = /^(?:[^/]+\/)*?\.(?:cursor\/rules|claude\/rules|github\/instructions)(?=\/)/;

/** Returns the Cursor, Copilot or Claude Code folder that contains a file. ctx can use such rules in place. */
export const getAgentRuleFolder = (file: string): string | undefined => AGENT_RULE_FOLDER.exec(file)?.[0];

/** Whether a file has instructions for this project's agents, as opposed to a sample or a third party's copy. */
export function isAgentInstructions(file: string): boolean {
  if (!AGENT_FILE.test(file) || CTX_RULES.test(file) || isManualPage(file)) return false;
  // Inside a folder of rules, a subfolder such as `build` or `tests` is a topic.
  const parentPath = file.replace(/(?<=^|\/)\.[\w-]+\/rules\/.*/, '');
  return !SAMPLE_FOLDER.test(parentPath) && !VENDORED_FOLDER.test(parentPath);
}

/** Matches `CONTRIBUTING.md` anywhere, and a name such as `style-guide.md` at the root, in `docs` or in `.github`. */
const CONTRIBUTOR_GUIDE = new RegExp(
  `^(?:(?:docs?|\\.github)/(?:[^/]+/)?)?(?:contribute|style|${GUIDE_NAMES})\\.\\w+$|(?:^|/)contributing\\.\\w+$`,
  'i',
);
/** Matches a guide such as `TESTING.md`. It needs capitals, because `testing.md` is often a page of a manual. */
const CAPITALIZED_GUIDE =
  /(?:^|\/)(?:(?:CODE[-_])?REVIEW(?:ING|S)?|BUGBOT|DEVELOP(?:MENT|ING)|HACKING|TESTING|RELEAS(?:E|ING))\.\w+$/;

/** Whether a path is outside samples, tests and third-party code. */
export const isProjectFolder = (file: string): boolean =>
  ![SAMPLE_FOLDER, VENDORED_FOLDER, TEST_FOLDER].some((folder) => folder.test(file));

/** Whether a file is one of the project's guides for contributors or reviewers. */
export const isContributorGuide = (file: string): boolean =>
  (CONTRIBUTOR_GUIDE.test(file) || CAPITALIZED_GUIDE.test(file)) && isImportable(file) && isProjectFolder(file);

/** Whether a file is a skill for this project's agents, and not one that the project only publishes. */
export function isProjectSkill(file: string): boolean {
  const parentPath = /^((?:[^/]+\/)*?)\.[\w-]+\/skills\/.+\/SKILL\.md$/.exec(file)?.[1];
  return parentPath !== undefined && isProjectFolder(parentPath);
}
