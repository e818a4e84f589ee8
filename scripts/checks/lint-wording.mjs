// Checks docs, help, messages and comments for paraphrases of standard terms. Readers search for the standard term, so
// they won't find text that uses a paraphrase. This check is part of `npm run lint`. To check specific files, pass
// their paths as arguments.
import { execFileSync } from 'node:child_process';
import fs from 'node:fs';
import path from 'node:path';
import { root } from '../prepare.mjs';

/** The phrases to avoid, each paired with its replacement. */
const PHRASES = [
  [/\b(?:takes?|taken|taking|took) back\b/, 'retract, redact or clear'],
  [/\b(?:some|every|any)body\b/, 'a user, anyone or all users'],
  [/\bwhat (?:waits|waited)\b/, 'pending or queued entries'],
  [/\bhub (?:is|was) away\b/, 'offline or unreachable'],
  [/\bhub's page\b/, 'web UI'],
  [/\bgo(?:es)? on by (?:itself|themselves)\b/, 'resumes automatically'],
  [/\bsecond look\b/, 'review'],
  [/\ban own\b/, 'a local'],
  [/\breadable cop(?:y|ies)\b/, 'Markdown export'],
  [/\bforeign text\b/, 'untrusted text'],
  [/\bprocessor time\b/, 'CPU time'],
  [/\bplanted (?:bug|fault)s?\b/, 'mutant'],
  [/\bhindrances?\b/, 'error or blocker'],
];

/**
 * Paths to skip. Fixtures are never edited, and the two source files contain word lists that would trigger this check.
 */
const EXCLUDED = ['test/support/fixtures/', 'core/search/query.ts', 'scripts/checks/lint-wording.mjs'];
const TEXT_FILE = /\.(?:md|tsx?|[cm]js|json|css|html|ya?ml)$/;

function findPhrases(file) {
  // Tests may need any text as input, so only their comments are checked.
  const isChecked = (line) => !file.startsWith('test/') || /^\s*(?:\/\/|\/?\*)/.test(line);
  const lines = fs.readFileSync(path.join(root, file), 'utf8').split('\n');
  return lines.flatMap((line, index) => {
    if (!isChecked(line)) return [];
    const text = line.toLowerCase();
    return PHRASES.flatMap(([pattern, replacement]) => {
      const [phrase] = pattern.exec(text) ?? [];
      return phrase === undefined ? [] : [`${file}:${index + 1}: instead of "${phrase}", write ${replacement}`];
    });
  });
}

const listing = ['ls-files', '-z', '--cached', '--others', '--exclude-standard', '--', ...process.argv.slice(2)];
const findings = execFileSync('git', listing, { cwd: root, encoding: 'utf8' })
  .split('\0')
  .filter(
    (file) =>
      TEXT_FILE.test(file) &&
      !EXCLUDED.some((prefix) => file.startsWith(prefix)) &&
      fs.existsSync(path.join(root, file)),
  )
  .flatMap(findPhrases);
for (const finding of findings) console.log(finding);
process.exitCode = findings.length === 0 ? 0 : 1;
