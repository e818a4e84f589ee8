/** User management for operators: the People table, and the invite and remove dialogs. */

import { signal, useSignal } from '@preact/signals';
import type { JSX } from 'preact';
import { getErrorMessage } from '../../../core/base/errors';
import { MAX_PROJECT_LENGTH } from '../../../core/base/limits';
import { shellCommand } from '../../../core/base/shell-quote';
import { DAY_MS, HOUR_MS } from '../../../core/base/units';
import { sanitizeName } from '../../../core/model/entry/entry';
import { describeExistingUser, suggestOtherName } from '../../../core/model/protocol/existing-user';
import { buildInvitationLink } from '../../../core/model/protocol/invitation-link';
import { describeUnconfirmedNodes } from '../../../core/model/protocol/unconfirmed-nodes';
import type { HubOverview, PersonRow } from '../../../core/model/protocol/web-api';
import {
  formatEntryCount,
  Icon,
  Link,
  formatLongDate,
  formatNumber,
  formatCount,
  formatShortDate,
} from '../common/components';
import { ConfirmDialog } from '../common/dialogs';
import * as state from '../state/state';

function CopyField({ name, text }: { readonly name: string; readonly text: string }): JSX.Element {
  const isCopied = useSignal(false);
  const copy = (): void => void navigator.clipboard.writeText(text).then(() => (isCopied.value = true));
  return (
    <div class="line">
      <span>{name}</span>
      <code>{text}</code>
      <button type="button" onClick={copy} aria-label={`Copy invitation: ${name}`}>
        <Icon name="copy" /> {isCopied.value ? 'Copied' : 'Copy'}
      </button>
    </div>
  );
}

const InvitationFields = ({ line }: { readonly line: string }): JSX.Element => (
  <>
    <CopyField name="For VS Code" text={buildInvitationLink(line)} />
    <CopyField name="For a terminal" text={shellCommand`ctx join ${line}`} />
    {location.protocol === 'https:' ? (
      <CopyField name="For a browser (with setup steps)" text={`${location.origin}/join#${line}`} />
    ) : null}
  </>
);

/** Text that gives no name stays as it is, so that the hub says what is wrong with it. */
const toUserName = (text: string): string => sanitizeName(text, MAX_PROJECT_LENGTH) || text.trim();

const findUser = (name: string): PersonRow | undefined =>
  state.hubOverview.value?.people.find((person) => person.name === name);

const parseRole = (choice?: string): 'reader' | 'writer' => (choice === 'writer' ? 'writer' : 'reader');

/** Creates an invitation. The invite code is shown only once, because the hub stores only the code's digest. */
async function invite({
  name: input = '',
  role,
  uses,
  same,
}: Readonly<Partial<Record<string, string>>>): Promise<JSX.Element> {
  const name = toUserName(input);
  // Another operator may have invited the name since this page was loaded.
  await state.loadResource('/v1/hub');
  const user = findUser(name);
  if (user !== undefined && same !== name) throw new Error(`The name ${name} is taken.`);

  const browser = uses === 'browser';
  const request = { name, role: user?.role ?? parseRole(role), ...(browser && { browser }) };
  const {
    line,
    role: givenRole,
    expires_at,
    only_here,
    adopted,
    browser: link,
  } = await state.sendAdminRequest('person_invite', request);

  return (
    <>
      <p>
        Send {name}{' '}
        {browser
          ? 'this link privately. It works once, in one browser'
          : 'one of the following. The invitation works once, on one machine'}
        , and expires {formatLongDate(expires_at)}. It gives the {givenRole} role, and won’t be shown again.
      </p>
      {browser ? <CopyField name="Sign-in link" text={line} /> : <InvitationFields line={line} />}
      {link?.warning === undefined || only_here ? null : <p class="notice">{link.warning}</p>}
      {only_here ? (
        <p class="notice">
          This hub listens on localhost only, so the invitation won’t work from other machines. Restart the hub with{' '}
          <code>--host 0.0.0.0</code> and create a new invitation.
        </p>
      ) : null}
      {adopted.length === 0 ? null : (
        <p>
          Existing clients with this name now belong to {name}: {adopted.join(', ')}
        </p>
      )}
    </>
  );
}

const SameUserQuestion = ({ user }: { readonly user: PersonRow }): JSX.Element => (
  <>
    <p class="notice">
      {describeExistingUser(user)} {suggestOtherName(user.name)}
    </p>
    <label>
      <input type="checkbox" name="same" value={user.name} required /> This is for the same {user.name}
    </label>
  </>
);

const RoleChoice = ({ role, hidden }: { readonly role: string; readonly hidden?: boolean }): JSX.Element => (
  <div hidden={hidden}>
    <fieldset>
      <legend>Access</legend>
      <label>
        <input type="radio" name="role" value="writer" required defaultChecked={role === 'writer'} /> Read, reply and
        share
      </label>
      <label>
        <input type="radio" name="role" value="reader" defaultChecked={role === 'reader'} /> Read only
      </label>
    </fieldset>
  </div>
);

function InviteDialog(): JSX.Element {
  const text = useSignal('');
  const name = toUserName(text.value);
  const user = findUser(name);
  return (
    <ConfirmDialog title="Invite a user" verb="Invite" send={invite}>
      <label>
        Name
        <input
          name="name"
          required
          maxLength={64}
          placeholder="ada"
          autocomplete="off"
          spellcheck={false}
          onInput={(event) => (text.value = event.currentTarget.value)}
        />
      </label>
      {name === text.value.trim() ? null : <p role="status">The name will be {name}.</p>}
      {user === undefined ? null : <SameUserQuestion key={user.name} user={user} />}
      <fieldset>
        <legend>They will use</legend>
        <label>
          <input type="radio" name="uses" value="ctx" defaultChecked /> VS Code or a terminal
        </label>
        <label>
          <input type="radio" name="uses" value="browser" /> Only a browser
        </label>
      </fieldset>
      <RoleChoice role="writer" hidden={user?.role !== undefined} />
    </ConfirmDialog>
  );
}

function RoleDialog({ name, role }: { readonly name: string; readonly role: string }): JSX.Element {
  const send = async (fields: Readonly<Partial<Record<string, string>>>): Promise<JSX.Element> => {
    const request = { name, role: parseRole(fields['role']) };
    const { person, unconfirmed_nodes: nodes } = await state.sendAdminRequest('person_role', request);
    return (
      <p>
        {name} has the {person.role} role. {nodes && describeUnconfirmedNodes(nodes)}
      </p>
    );
  };
  return (
    <ConfirmDialog title={`Change ${name}’s role`} verb="Change" send={send}>
      <RoleChoice role={role} />
      <p>
        The operator role is given only on the hub’s machine: <code>ctx hub role {name} operator</code>
      </p>
    </ConfirmDialog>
  );
}

/**
 * Hides a removed user's entries. On failure, returns a message instead of throwing, because the user has already been
 * removed.
 */
const hideAll = (person: string): Promise<string> =>
  state.sendAdminRequest('mark', { mark: 'hidden', reason: `${person} was removed`, of: { person } }).then(
    ({ count, entry_count, notes }) => {
      const hiddenNotes = notes === undefined ? '' : ', and their replies and flags';
      return `Hid ${formatEntryCount(entry_count ?? count)}${hiddenNotes}. To unhide them, run: ctx hub unhide --person ${person}`;
    },
    (error: unknown) => `Couldn’t hide the entries: ${getErrorMessage(error)}`,
  );

function RemoveDialog({ name }: { readonly name: string }): JSX.Element {
  const send = async ({ hide }: Readonly<Partial<Record<string, string>>>): Promise<JSX.Element> => {
    const { invited, tokens = [], unconfirmed_nodes: nodes } = await state.sendAdminRequest('person_remove', { name });
    const hideResult = hide === undefined ? undefined : await hideAll(name);
    return (
      <>
        <p>{name}’s tokens have been revoked and their connections closed.</p>
        {tokens.length === 0 ? null : (
          <p>
            These tokens that {name} created are revoked too: {tokens.join(', ')}
          </p>
        )}
        {nodes === undefined ? null : <p class="notice">{describeUnconfirmedNodes(nodes)}</p>}
        {hideResult === undefined ? null : <p>{hideResult}</p>}
        {invited.length === 0 ? null : (
          <p class="notice">
            {name} invited {invited.join(', ')}, who can still connect.
          </p>
        )}
      </>
    );
  };
  return (
    <ConfirmDialog title={`Remove ${name}?`} verb="Remove" send={send}>
      <p>
        This revokes access for all of {name}’s machines and cancels their pending invitations. The name stays reserved.
      </p>
      <label>
        <input type="checkbox" name="hide" /> Also hide the entries {name} shared
      </label>
    </ConfirmDialog>
  );
}

/* The table. */

const INACTIVE_DAYS = 90;
const showsOnlyInactive = signal(false);

const isInactive = ({ invited, last_seen = '' }: PersonRow): boolean =>
  invited === undefined && last_seen < new Date(Date.now() - INACTIVE_DAYS * DAY_MS).toISOString().slice(0, 10);

function formatTimeLeft(until: string): string {
  const hours = Math.max(1, Math.round((Date.parse(until) - Date.now()) / HOUR_MS));
  return hours < 48 ? formatCount(hours, 'hour') : formatCount(Math.round(hours / 24), 'day');
}

function Row({ person: { name, projects, role, last_seen, invited } }: { readonly person: PersonRow }): JSX.Element {
  const inviter = invited?.by === undefined ? '' : ` by ${invited.by}`;
  return (
    <tr class={invited === undefined ? '' : 'accent'}>
      <th scope="row">{name}</th>
      <td class="people">
        {projects.map((project, index) => [
          index === 0 ? '' : ', ',
          <Link key={project} href={state.projectHref(project)}>
            {project}
          </Link>,
        ])}
      </td>
      <td class="role">
        {role ?? 'writer'}
        {invited === undefined ? '' : `, invited${inviter}, expires in ${formatTimeLeft(invited.expires_at)}`}
      </td>
      <td class="last">{last_seen === undefined ? '' : formatShortDate(last_seen)}</td>
      <td class="action">
        {role === undefined ? null : (
          <>
            <button type="button" onClick={() => (state.dialog.value = <RoleDialog name={name} role={role} />)}>
              Role…<span class="unseen"> {name}</span>
            </button>
            <button type="button" onClick={() => (state.dialog.value = <RemoveDialog name={name} />)}>
              Remove…<span class="unseen"> {name}</span>
            </button>
          </>
        )}
      </td>
    </tr>
  );
}

const COLUMNS = { User: '', Projects: 'people', Role: '', 'Last seen': 'last' };

export function PeopleSection({
  people,
  sso_required: isSignInRequired,
}: Pick<HubOverview, 'people' | 'sso_required'>): JSX.Element {
  const projects = new Set(people.flatMap((person) => person.projects));
  const pendingCount = people.filter(({ invited }) => invited !== undefined).length;
  const inactivePeople = people.filter(isInactive);

  return (
    <section aria-labelledby="people">
      <div class="people-head">
        <h2 id="people">Users</h2>
        <p>
          {formatCount(people.length, 'user')}, {formatCount(projects.size, 'project')}
          {pendingCount === 0 ? '' : `, ${formatCount(pendingCount, 'pending invitation')}`}
        </p>
        {inactivePeople.length === 0 && !showsOnlyInactive.value ? null : (
          <label>
            <input
              type="checkbox"
              checked={showsOnlyInactive}
              onChange={() => (showsOnlyInactive.value = !showsOnlyInactive.value)}
            />{' '}
            {formatNumber(inactivePeople.length)} inactive for {INACTIVE_DAYS} days
          </label>
        )}
        {isSignInRequired === true ? null : (
          <button type="button" class="primary" onClick={() => (state.dialog.value = <InviteDialog />)}>
            Invite…
          </button>
        )}
      </div>
      <table class="blocks persons">
        <thead>
          <tr>
            {Object.entries(COLUMNS).map(([name, className]) => (
              <th key={name} scope="col" class={className}>
                {name}
              </th>
            ))}
            <th scope="col">
              <span class="unseen">Actions</span>
            </th>
          </tr>
        </thead>
        <tbody>
          {(showsOnlyInactive.value ? inactivePeople : people).map((person) => (
            <Row key={person.name} person={person} />
          ))}
        </tbody>
      </table>
    </section>
  );
}
