/** The people of a hub, for operators: who they are, and dialogs that invite and remove them. */
import { signal, useSignal } from '@preact/signals';
import type { JSX } from 'preact';
import { invitationLink } from '../../core/invitation';
import type { HubOverview, PersonRow } from '../../core/page';
import { DAY_MS, HOUR_MS } from '../../core/quantity';
import { messageOf } from '../../core/errors';
import { Question } from './dialogs';
import { entriesIn, Icon, longDate, number, plural, shortDate } from './parts';
import * as state from './state';

function Line({ name, text }: { readonly name: string; readonly text: string }): JSX.Element {
  const isCopied = useSignal(false);
  const copy = (): void => void navigator.clipboard.writeText(text).then(() => (isCopied.value = true));
  return (
    <div class="line">
      <span>{name}</span>
      <code>{text}</code>
      <button type="button" onClick={copy} aria-label={`Copy the line: ${name}`}>
        <Icon name="copy" /> {isCopied.value ? 'Copied' : 'Copy'}
      </button>
    </div>
  );
}

/** The line is shown once: the hub keeps only its digest. */
async function invite({ name: typed = '', role }: Readonly<Partial<Record<string, string>>>): Promise<JSX.Element> {
  const name = typed.trim();
  const isKnown = state.hub.peek()?.people.some((each) => each.name === name && each.role !== undefined) === true;
  const wanted = isKnown ? {} : { role: role === 'reader' ? ('reader' as const) : ('writer' as const) };
  const { line, expires_at, only_here, adopted } = await state.order('person_invite', { name, ...wanted });
  return (
    <>
      <p>
        Send {name} one of these lines. It works once, on one machine, until {longDate(expires_at)}. It is not shown
        again.
      </p>
      <Line name="For VS Code" text={invitationLink(line)} />
      <Line name="For a terminal" text={`ctx join ${line}`} />
      {location.protocol === 'https:' ? (
        <Line name="For a browser, which says what to install" text={`${location.origin}/join#${line}`} />
      ) : null}
      {only_here ? (
        <p class="notice">
          This hub listens only on its own machine, so nobody elsewhere can use the line. Start it with{' '}
          <code>--host 0.0.0.0</code>, and invite again.
        </p>
      ) : null}
      {adopted.length === 0 ? null : (
        <p>
          These clients had this name, and now belong to {name}: {adopted.join(', ')}
        </p>
      )}
    </>
  );
}

const Invite = (): JSX.Element => (
  <Question title="Invite somebody" verb="Invite" send={invite}>
    <label>
      Name
      <input name="name" required maxLength={64} placeholder="ada" autocomplete="off" spellcheck={false} />
    </label>
    <fieldset>
      <legend>May</legend>
      <label>
        <input type="radio" name="role" value="writer" checked /> read and share
      </label>
      <label>
        <input type="radio" name="role" value="reader" /> only read
      </label>
    </fieldset>
  </Question>
);

/** @returns what became of it, in words: by then the person is removed */
const hideAll = (person: string): Promise<string> =>
  state.order('mark', { mark: 'hidden', reason: `${person} was removed`, of: { person } }).then(
    ({ count }) => `Hid ${entriesIn(count)}. To show them again: ctx hub show --person ${person}`,
    (error: unknown) => `Nothing was hidden: ${messageOf(error)}`,
  );

function Remove({ name }: { readonly name: string }): JSX.Element {
  const send = async ({ hide }: Readonly<Partial<Record<string, string>>>): Promise<JSX.Element> => {
    const { invited } = await state.order('person_remove', { name });
    const hidden = hide === undefined ? undefined : await hideAll(name);
    return (
      <>
        <p>No token of {name} works any more, and all connections are closed.</p>
        {hidden === undefined ? null : <p>{hidden}</p>}
        {invited.length === 0 ? null : (
          <p class="notice">
            {name} had invited {invited.join(', ')}, who can still connect.
          </p>
        )}
      </>
    );
  };
  return (
    <Question title={`Remove ${name}?`} verb="Remove" send={send}>
      <p>This ends all machines of {name}, and open invitations. Nobody else can get this name.</p>
      <label>
        <input type="checkbox" name="hide" /> Also hide what {name} shared
      </label>
    </Question>
  );
}

/* The table. */

const UNUSED_DAYS = 90;
const onlyUnused = signal(false);

const isUnused = ({ invited, last_seen = '' }: PersonRow): boolean =>
  invited === undefined && last_seen < new Date(Date.now() - UNUSED_DAYS * DAY_MS).toISOString().slice(0, 10);

function openFor(until: string): string {
  const hours = Math.max(1, Math.round((Date.parse(until) - Date.now()) / HOUR_MS));
  return hours < 48 ? `${hours} h` : plural(Math.round(hours / 24), 'day');
}

function Row({ person: { name, projects, role, last_seen, invited } }: { readonly person: PersonRow }): JSX.Element {
  const by = invited?.by === undefined ? '' : ` by ${invited.by}`;
  return (
    <tr class={invited === undefined ? '' : 'accent'}>
      <th scope="row">{name}</th>
      <td class="people">{projects.join(', ')}</td>
      <td class="role">
        {role ?? 'writer'}
        {invited === undefined ? '' : `, invited${by}, open for ${openFor(invited.expires_at)}`}
      </td>
      <td class="last">{last_seen === undefined ? '' : shortDate(last_seen)}</td>
      <td class="action">
        {role === undefined ? null : (
          <button type="button" onClick={() => (state.dialog.value = <Remove name={name} />)}>
            Remove…<span class="unseen"> {name}</span>
          </button>
        )}
      </td>
    </tr>
  );
}

const COLUMNS = { Person: '', 'Shares from': 'people', Role: '', 'Last seen': 'last' };

export function People({ people }: Pick<HubOverview, 'people'>): JSX.Element {
  const projects = new Set(people.flatMap((person) => person.projects));
  const open = people.filter(({ invited }) => invited !== undefined).length;
  const unused = people.filter(isUnused);
  return (
    <section aria-labelledby="people">
      <div class="people-head">
        <h2 id="people">People</h2>
        <p>
          {plural(people.length, 'person', 'people')}, {plural(projects.size, 'project')}
          {open === 0 ? '' : `, ${plural(open, 'open invitation')}`}
        </p>
        {unused.length === 0 && !onlyUnused.value ? null : (
          <label>
            <input type="checkbox" checked={onlyUnused} onChange={() => (onlyUnused.value = !onlyUnused.value)} />{' '}
            {number(unused.length)} unused for {UNUSED_DAYS} days
          </label>
        )}
        <button type="button" class="main" onClick={() => (state.dialog.value = <Invite />)}>
          Invite…
        </button>
      </div>
      <table class="blocks persons">
        <thead>
          <tr>
            {Object.entries(COLUMNS).map(([name, kind]) => (
              <th key={name} scope="col" class={kind}>
                {name}
              </th>
            ))}
            <th scope="col">
              <span class="unseen">Remove</span>
            </th>
          </tr>
        </thead>
        <tbody>
          {(onlyUnused.value ? unused : people).map((person) => (
            <Row key={person.name} person={person} />
          ))}
        </tbody>
      </table>
    </section>
  );
}
