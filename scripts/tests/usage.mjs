// The forms of `npm test`.
const USAGE = `Usage: npm test [-- --list]
       npm test -- --changed [<commit>] [--list]
       npm test -- --only <suite>[,<suite>] [--list]
       npm test -- <file or folder>… [--watch] [Mocha options]`;

export function exitWithUsage(problem) {
  console.error(`${problem}\n${USAGE}`);
  process.exit(64);
}
