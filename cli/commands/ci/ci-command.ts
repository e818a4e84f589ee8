/** Declares `ctx ci`. The implementations load on demand. */

import { type Command, Option } from 'commander';
import { addCommand, collectValues } from '../../common/output';
import type { CommandContext } from '../common/command-context';
import type { CheckJobOptions } from './check-job';
import type { CiSetupOptions } from './setup';
import type { UpdateJobOptions } from './update-job';

const HELP = `
Run "ctx ci setup" in a repository. The action for GitHub and Gitea, and the
template for GitLab, run the other commands for you.`;

const SETUP_HELP = `
Creates .context/, follows the sources, updates the index in AGENTS.md and
writes the CI configuration. Never prompts, and is safe to run again. Review
the files, then commit them.

Examples:
  $ ctx ci setup --connect --follow platform
  $ ctx ci setup --follow https://example.org/standards.git --host gitlab
  $ ctx ci setup --host gitea --runs-on self-hosted
  $ ctx ci setup services/api --from acme/ctx-hub@v0.15.0`;

const CHECK_HELP = `
Checks the pull request against the project's rules, and keeps one comment up
to date with violations and related entries. Exits with the same codes as
"ctx check", even if the comment can't be posted.

Example:
  $ ctx ci check --strict`;

const SHARE_HELP = `
Shares the entries and rules on the default branch, signing in to the hub in
CTX_HUB or using the repository token in CTX_SHARE.

Example:
  $ ctx ci share`;

const UPDATE_HELP = `
Updates the followed rules on one branch, and opens, updates or closes that
branch's pull request. Never overwrites commits that other users add.

Example:
  $ ctx ci update --auto-merge`;

const AUTO_MERGE_HELP = 'Merge updates automatically if their source is reviewed';

export function addTo(program: Command, context: CommandContext): void {
  const ciCommand = addCommand(program, 'ci', 'Set up and run jobs on GitHub, Gitea or GitLab', HELP);

  addCommand(ciCommand, 'setup', 'Set up a repository and its CI jobs', SETUP_HELP)
    .argument('[folder]', 'Project directory (default: the current project, or the repository root)')
    .option('--follow <source>', "Follow a project's or Git repository's rules (repeatable)", collectValues)
    .option('--connect', 'Connect to your hub, and add the job that shares on merge')
    .option('--hub <address>', 'Let jobs sign in at this public address, without a hub secret')
    .option('--one-file-per-entry', 'Write each new entry to its own file')
    .addOption(new Option('--host <host>', 'Where CI runs (default: detected)').choices(['github', 'gitea', 'gitlab']))
    .option('--from <repository>', 'Where jobs install ctx from, as <owner>/<name>@<version>')
    .option('--runs-on <labels>', 'Runner labels or GitLab tags, separated by commas', collectValues)
    .option('--auto-merge', AUTO_MERGE_HELP)
    .option('--force', 'Replace an existing ctx workflow file')
    .option('--json', 'Print the result as JSON')
    .action(async (folder: string | undefined, options: CiSetupOptions) => {
      await (await import('./setup')).setUpCi(folder, options, context);
    });

  addCommand(ciCommand, 'check', 'Check a pull request and comment on it', CHECK_HELP)
    .option('--strict', 'Exit with code 1 for warnings as well as errors')
    .option('--no-comment', "Don't comment on the pull request")
    .action(async (options: CheckJobOptions) => (await import('./check-job')).runCheckJob(options, context));

  addCommand(ciCommand, 'share', 'Share entries and rules after a merge', SHARE_HELP).action(async () =>
    (await import('./share-job')).runShareJob(context),
  );

  addCommand(ciCommand, 'update', 'Keep one pull request with rule updates', UPDATE_HELP)
    .option('--auto-merge', AUTO_MERGE_HELP)
    .action(async (options: UpdateJobOptions) => (await import('./update-job')).runUpdateJob(options, context));
}
