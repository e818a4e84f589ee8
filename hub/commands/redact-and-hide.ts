/** `ctx hub redact|hide|show`: takes back the text of entries, or hides them from all readers. For operators. */
import type { Command } from 'commander';
import { isTimestamp } from '../../core/entry/entry';
import { HubError } from '../../core/base/errors';
import { escapeLine } from '../../core/entry/untrusted-text';
import { describeQuotingEntries } from '../../core/client/retract/find-quoting-entries';
import { REMAINING_COPIES_NOTICE } from '../../core/client/retract/flag-and-retract';
import { DAY_MS, pluralize } from '../../core/base/units';
import type { MarkRequest } from '../../core/protocol/requests';
import type { MarkReport } from '../../core/protocol/responses';
import { markEntries, OPERATOR } from '../engine/mark-entries';
import { requestHub, type HubFlags, addRemoteFlags } from './hub-request';
import { addHubCommand, type HubCommandContext, CommandRun } from './command-helpers';

type MarkFlags = HubFlags<'in' | 'reason' | 'project' | 'person' | 'since'>;

/** Parses `7d`, a day, or a time. @throws HubError `usage` */
function timeFrom(text: string): string {
  const days = /^(\d{1,4})d$/.exec(text)?.[1];
  if (days !== undefined) return new Date(Date.now() - Number(days) * DAY_MS).toISOString();
  const time = /^\d{4}-\d{2}-\d{2}$/.test(text) ? `${text}T00:00:00Z` : text;
  if (isTimestamp(time)) return time;
  const what = '--since must be a time such as 2026-01-31, 2026-01-31T09:30:00Z or 7d';
  throw new HubError('usage', `${what}, not "${escapeLine(text)}".`);
}

function choiceFrom(entry: string | undefined, { project, person, since }: MarkFlags): MarkRequest['of'] {
  if (entry === undefined) {
    const of = { origin: project, person, since: since === undefined ? undefined : timeFrom(since) };
    if (project !== undefined || person !== undefined) return of;
    throw new HubError('usage', 'Say which entries: PROJECT/ID, --project <name> or --person <name>.');
  }
  const [origin = '', id = '', ...more] = entry.split('/');
  if (origin !== '' && id !== '' && more.length === 0 && (project ?? person ?? since) === undefined) {
    return { origin, id };
  }
  throw new HubError(
    'usage',
    'Name one entry as PROJECT/ID, such as shop/0198a2c4, without --project, --person and --since.',
  );
}

/** Waits long, because the hub may have to read the whole log. */
export const requestMark = (run: CommandRun<HubFlags>, order: MarkRequest): Promise<MarkReport> =>
  requestHub(run, { kind: 'mark', ...order }, 'marked', 60_000);

const DONE = { redacted: 'Took back the text of', hidden: 'Hid', shown: 'Shows again' } as const;

const marker =
  (mark: keyof typeof DONE) =>
  async (run: CommandRun<MarkFlags>, entry: string | undefined): Promise<void> => {
    const { flags } = run;
    const order = { mark, reason: flags.reason ?? '', of: choiceFrom(entry, flags) };
    const instead = 'Start it, and run the command without --in.';
    const { count, entries, copies } =
      flags.in === undefined
        ? await requestMark(run, order)
        : await new CommandRun(run, { dataDir: flags.in }).stopped(instead, (engine) =>
            markEntries(engine, new Set(), order, OPERATOR),
          );
    const rest = mark === 'redacted' ? describeQuotingEntries(copies ?? []) + REMAINING_COPIES_NOTICE : '';
    run.answer(
      'hub_marked',
      { mark, count, entries, copies },
      `${DONE[mark]} ${pluralize(count, 'entry', 'entries')}.\n${rest}`,
    );
  };

const HIDE_HELP = `
An entry is hidden with all its versions. Clients remove it from their files, and nobody gets it any more until you show it again.

Examples:
  $ ctx hub hide shop/0198a2c4
  $ ctx hub hide --project shop --since 7d
  $ ctx hub hide --person mallory
`;

const REDACT_HELP = `
Takes back the text of an entry in all its versions, no matter who wrote them. It cannot be undone. Clients remove the entry from their
files, at once or when they connect again.

Examples:
  $ ctx hub redact shop/0198a2c4
  $ ctx hub redact shop/0198a2c4 --in /backups/monday
`;

export function addMarkCommands(hub: Command, context: HubCommandContext): void {
  const redacting = 'take back the text of an entry for good';
  addRemoteFlags(addHubCommand(hub, context, 'redact <entry>', redacting, REDACT_HELP, marker('redacted')))
    .option('--in <dir>', 'in a backup, or in the data directory of a stopped hub')
    .option('--reason <text>', 'why, for people');
  for (const [name, mark, what, help] of [
    ['hide', 'hidden', 'hide entries from all readers', HIDE_HELP],
    ['show', 'shown', 'show hidden entries again', '\nExample:\n  $ ctx hub show shop/0198a2c4\n'],
  ] as const) {
    addRemoteFlags(addHubCommand(hub, context, `${name} [entry]`, what, help, marker(mark)))
      .option('--project <name>', 'entries of this project')
      .option('--person <name>', 'entries that this person or client wrote')
      .option('--since <time>', 'only what the hub received since then: 2026-01-31 or 7d')
      .option('--reason <text>', 'why, for people');
  }
}
