/** User management commands: `ctx hub invite`, `people`, `role`, `remove` and `audit`. */

import path from 'node:path';
import type { Command } from 'commander';
import { parseDuration } from '../../core/base/duration';
import { HubError, onHubError } from '../../core/base/errors';
import { shellQuote } from '../../core/base/shell-quote';
import { pluralize, formatUtcTime } from '../../core/base/units';
import { findProject, getDefaultProjectName } from '../../core/client/project/project-directory';
import { formatJsonOutput } from '../../core/machine/command-line/program';
import { userHome } from '../../core/machine/files/platform';
import { readSmallFileBytes } from '../../core/machine/files/regular-file';
import { rememberAnswers } from '../../core/machine/git/answers';
import { findRepositoryRoot } from '../../core/machine/git/repository';
import { readRepositoryIdentity } from '../../core/machine/git/repository-identity';
import { normalizeProjectName } from '../../core/machine/lookup/typed-names';
import { mintToken } from '../../core/machine/mint-token';
import { isProjectName } from '../../core/model/entry/entry';
import { escapeLine, formatAuthor, nameRepositories } from '../../core/model/entry/untrusted-text';
import { parseHubAddress } from '../../core/model/protocol/hub-address';
import { formatAccessString, parseInvitation } from '../../core/model/protocol/invitation';
import { buildInvitationLink } from '../../core/model/protocol/invitation-link';
import { formatReadLimits } from '../../core/model/protocol/read-access';
import type { Request } from '../../core/model/protocol/requests';
import type { HubResponse, AuditLine, PersonInfo } from '../../core/model/protocol/responses';
import {
  isRole,
  parseRepositoryInvitee,
  repositoryClientName,
  type Role,
  ROLES,
  isPersonName,
} from '../../core/model/protocol/roles';
import { CERTIFICATE_AUTHORITY } from '../../core/model/protocol/token';
import { addHubCommand, type HubCommandContext, type CommandRun, formatTable } from './command-helpers';
import { requestHub, type HubFlags, addRemoteFlags } from './hub-request';
import { parseInviteFile } from './invite-file';
import { confirmExistingUser, fetchExistingUsers } from './invite-names';
import { offerOneFilePerEntry, offerToOpenHub, suggestMirror, warnAboutPrivateHub } from './invite-offers';
import { requestMark } from './redact-and-hide';
import { warnOfUnconfirmedNodes } from './unconfirmed-nodes';

function parseRole(text: string): Role {
  if (isRole(text)) return text;
  throw new HubError('usage', `The role must be one of ${ROLES.join(', ')}, not "${text}".`);
}

/**
 * Returns a link to the invitation's web page, which explains how to install ctx. Returns an empty string unless
 * browsers trust the hub's certificate.
 */
function formatJoinPageLink(inviteCode: string): string {
  const { addresses, trust } = parseInvitation(inviteCode);
  return trust === CERTIFICATE_AUTHORITY ? `\nhttps://${addresses[0] ?? ''}/join#${inviteCode}\n` : '';
}

type InviteFlags = HubFlags<'role' | 'expires' | 'from' | 'address' | 'repository', 'agent' | 'browser' | 'input'>;
type InviteResponse = Extract<HubResponse, { kind: 'invited' }>;
type InviteDetails = Pick<Extract<Request, { kind: 'person_invite' }>, 'machine' | 'checkout'>;

async function requestInvitation(
  run: CommandRun<InviteFlags>,
  name: string,
  role = run.flags.role,
  details: InviteDetails = {},
): Promise<InviteResponse> {
  const { expires, address, repository } = run.flags;
  const project = repository === undefined ? parseRepositoryInvitee(name) : undefined;
  // The hub would replace the project's repository token.
  if (project !== undefined) {
    throw new HubError(
      'usage',
      `${name} is not a user name. For a repository token, run: ctx hub invite --repository ${project}`,
    );
  }

  const valid_ms = expires === undefined ? undefined : parseDuration(expires, '--expires');
  const addresses = address?.split(',').map((item) => item.trim());
  const options = { name, ...details, role: role === undefined ? undefined : parseRole(role), valid_ms, addresses };
  const browser = run.flags.browser === true ? true : undefined;
  return requestHub(run, { kind: 'person_invite', ...options, browser }, 'invited');
}

function warnAboutCertificate({ io }: CommandRun<InviteFlags>, invitation: InviteResponse | undefined): void {
  const warning = invitation?.browser?.warning;
  if (warning !== undefined) io.stderr(`ctx: warning: ${escapeLine(warning)}\n`);
}

const formatInvitationJson = (
  name: string,
  { role, line: inviteCode, expires_at, only_here, adopted: adoptedClients, browser }: InviteResponse,
  isExisting: boolean,
): string =>
  formatJsonOutput('hub_invitation', {
    name,
    role,
    existing: isExisting,
    line: inviteCode,
    link: browser ? inviteCode : buildInvitationLink(inviteCode),
    browser,
    expires_at,
    only_here,
    adopted: adoptedClients,
  });

/** @returns whether the name is in use */
async function confirmName(run: CommandRun<InviteFlags>, name: string, role: string | undefined): Promise<boolean> {
  const user = isPersonName(name) ? (await fetchExistingUsers(run)).get(name) : undefined;
  if (user !== undefined) await confirmExistingUser(run, user, role);
  return user !== undefined;
}

async function inviteUser(run: CommandRun<InviteFlags>, name: string): Promise<void> {
  const { io, flags } = run;
  const isExisting = await confirmName(run, name, flags.role);
  if (isPersonName(name)) await offerToOpenHub(run);
  const invitation = await requestInvitation(run, name);
  const { line: inviteCode, role, expires_at, only_here, adopted: adoptedClients } = invitation;

  if (flags.json === true) io.stdout(formatInvitationJson(name, invitation, isExisting));
  else if (flags.browser === true) {
    io.stdout(`${inviteCode}\n`);
    io.stderr(
      `\nSend ${name} this link privately. It signs one browser in to the web UI, with the ${role} role. It works once, until ${formatUtcTime(expires_at)}.\n`,
    );
  } else {
    io.stdout(
      `ctx join ${shellQuote(inviteCode)}\n\n${buildInvitationLink(inviteCode)}\n${formatJoinPageLink(inviteCode)}`,
    );
    io.stderr(
      `\nSend ${name} the command (for a terminal) or the link (for VS Code). In Cursor or VSCodium, paste either one into "Connect to a Hub…". The invitation gives the ${role} role. It works once, until ${formatUtcTime(expires_at)}.\n`,
    );
    await suggestMirror(run);
  }

  if (adoptedClients.length > 0) {
    io.stderr(
      `ctx: these clients were registered under that name and now belong to ${name}: ${adoptedClients.join(', ')}\n`,
    );
  }
  warnAboutCertificate(run, invitation);
  if (only_here) await warnAboutPrivateHub(run);
  else if (flags.browser !== true) await offerOneFilePerEntry(run);
}

/**
 * Creates a read-only token for an agent. An agent can't redeem an invitation by itself, so this command generates the
 * machine token. The hub never sees the token's secret.
 */
async function inviteAgent(run: CommandRun<InviteFlags>, name: string): Promise<void> {
  await confirmName(run, name, 'reader');
  const { id, digest, text: getToken } = mintToken('mac');
  const machine = { id, name: 'agent', token_digest: digest };
  const {
    line: inviteCode,
    client,
    agent_address,
    only_here,
  } = await requestInvitation(run, name, 'reader', { machine });

  const { addresses, trust } = parseInvitation(inviteCode);
  const url = `https://${agent_address ?? addresses[0] ?? ''}/mcp`;
  const header = `Authorization: Bearer ${getToken()}`;
  const accessString = formatAccessString(addresses, getToken(), trust);
  run.printResult(
    'hub_agent',
    { name, client, url, header, line: accessString },
    `${url}\n${header}\n\nctx join ${shellQuote(accessString)}\n`,
  );
  if (run.flags.json === true) return;

  const certificateNote = agent_address === undefined ? ', and a hub with a certificate (--tls-cert)' : '';
  run.io.stderr(
    `\nAn agent that uses MCP over HTTP needs the URL and the header${certificateNote}. A CI job with ctx needs the join ` +
      `command, which is reusable. Both are read-only. To revoke access: ctx hub remove ${name}\n`,
  );
  if (only_here) await warnAboutPrivateHub(run);
}

/** Returns the project or repository that the command runs in, if its default name is `project`. */
function findFolderNamed({ io }: CommandRun<InviteFlags>, project: string): string | undefined {
  const folders = [findProject(io.cwd, userHome(io.env))?.root, findRepositoryRoot(io.cwd), io.cwd];
  return folders.find((folder) => folder !== undefined && getDefaultProjectName(folder) === project);
}

/** A new token revokes the project's old one, so the hub checks that the name isn't that of another repository. */
async function requestRepositoryToken(run: CommandRun<InviteFlags>, project: string): Promise<InviteResponse> {
  const client = repositoryClientName(project);
  const folder = findFolderNamed(run, project);
  if (folder === undefined) return requestInvitation(run, client);

  const checkout = await readRepositoryIdentity(folder, rememberAnswers());
  return requestInvitation(run, client, run.flags.role, { checkout }).catch(
    onHubError((error) => {
      throw new HubError('config', `${error.message} Its token was left alone.`, {
        advice:
          `\nFor this folder's project, use the name that "ctx init --share" prints here.` +
          `\nTo replace the token of ${project}, run this command in another folder.`,
      });
    }, 'id_conflict'),
  );
}

async function inviteRepository(run: CommandRun<InviteFlags>, repository: string): Promise<void> {
  const project = normalizeProjectName(repository);
  if (!isProjectName(project)) {
    throw new HubError(
      'usage',
      `"${repository}" is not a valid project name. Use the repository's name without its owner, such as shop.`,
    );
  }

  const addresses = run.flags.address?.split(',').map((item) => parseHubAddress(item.trim()).text);
  const { line: hubAccessString, name: client, only_here } = await requestRepositoryToken(run, project);
  // For a repository token, the hub always returns its own addresses, so apply --address here.
  const accessString =
    addresses === undefined
      ? hubAccessString
      : `${addresses.join(',')}${hubAccessString.slice(hubAccessString.indexOf('/'))}`;

  run.printResult('hub_repository', { project, client, line: accessString }, `ctx join ${shellQuote(accessString)}\n`);
  if (run.flags.json === true) return;
  run.io.stderr(
    `\nSave the text after "ctx join" as the CTX_SHARE secret that "ctx ci setup" names. In another CI system, run this ` +
      `command and then: ctx share --merged. The token works until you create a new one, ` +
      `and can only share as ${project}. To revoke it: ctx hub remove --repository ${project}\n`,
  );
  if (only_here && addresses === undefined) await warnAboutPrivateHub(run);
}

/** Invites every user in a file. A rejected name is reported and skipped. */
async function inviteAll(run: CommandRun<InviteFlags>, file: string): Promise<void> {
  const { io, flags, exit } = run;
  const invitees = parseInviteFile(readSmallFileBytes(path.resolve(io.cwd, file)), file);
  if (invitees.length === 0) io.stderr(`ctx: ${file} contains no names, so nobody was invited.\n`);

  await offerToOpenHub(run);
  const existingUsers = await fetchExistingUsers(run);
  let lastInvitation: InviteResponse | undefined;
  for (const { line: lineNumber, name, role } of invitees) {
    if (name === '') {
      io.stderr(`ctx: ${file}: skipped line ${lineNumber}, which has no name.\n`);
      continue;
    }

    try {
      const user = existingUsers.get(name);
      if (user !== undefined) await confirmExistingUser(run, user, role ?? flags.role);
      const invitation = await requestInvitation(run, name, role);
      // The file may list two people under one name.
      existingUsers.set(name, { name, role: invitation.role });
      lastInvitation = invitation;
      const text = flags.browser === true ? invitation.line : `ctx join ${shellQuote(invitation.line)}`;
      io.stdout(
        flags.json === true ? formatInvitationJson(name, invitation, user !== undefined) : `${name}\t${text}\n`,
      );
    } catch (error) {
      if (!(error instanceof HubError) || error.codeInfo.retry) throw error;
      io.stderr(`ctx: ${name} was not invited: ${error.message}\n`);
      exit.code = error.codeInfo.exit;
    }
  }

  warnAboutCertificate(run, lastInvitation);
  if (lastInvitation?.only_here === true) await warnAboutPrivateHub(run);
}

/** The maximum number of names to show. The hub returns one extra to indicate that there are more. */
const MAX_NAMES = 3;

/**
 * Formats a project name and lists the other users who share entries under that name. The list is useful because anyone
 * can choose any project name.
 */
function formatProject(project: string, otherUsers: readonly string[] = []): string {
  const names = otherUsers.length > MAX_NAMES ? [...otherUsers.slice(0, MAX_NAMES), 'others'] : otherUsers;
  return names.length === 0 ? project : `${project} (with ${names.map(formatAuthor).join(' and ')})`;
}

function formatMachine({ name, expires_at }: PersonInfo['machines'][number]): string {
  if (expires_at === undefined) return name;
  return `${name} (${Date.parse(expires_at) > Date.now() ? 'until' : 'expired'} ${formatUtcTime(expires_at)})`;
}

function formatNoExpiry(tokens: readonly string[] | undefined): string {
  if (tokens === undefined) return '';
  const lines = [...tokens, 'the admin token'].map((token) => `  ${escapeLine(nameRepositories(token))}\n`);
  return `\nThese never expire:\n${lines.join('')}`;
}

function formatPeopleTable(people: readonly PersonInfo[]): string {
  const rows = people.map((person) => {
    const { name, role, machines, projects, last_seen, open_invitations, removed_at, shared_with = {} } = person;
    // A user with no machines may still have projects that were registered with the admin token.
    const isActive = machines.length > 0 || projects.length > 0;
    const absence = open_invitations.length > 0 ? 'invited' : 'no machine';
    const presence = isActive ? 'active' : absence;
    const state = removed_at === undefined ? presence : `removed ${removed_at.slice(0, 10)}`;
    return [
      name,
      role,
      state,
      last_seen ?? '-',
      machines.map(formatMachine).join(', ') || '-',
      projects.map((project) => formatProject(project, shared_with[project])).join(', ') || '-',
      formatReadLimits(person.access ?? {}) || '-',
    ];
  });
  return formatTable(['NAME', 'ROLE', 'STATE', 'LAST SEEN', 'MACHINES', 'PROJECTS', 'READ LIMITS'], rows);
}

async function listPeople(run: CommandRun<HubFlags<'unused'>>): Promise<void> {
  const { people, no_expiry } = await requestHub(run, { kind: 'person_list' }, 'people');
  const { unused: unusedPeriod } = run.flags;
  const unusedMs = unusedPeriod === undefined ? undefined : parseDuration(unusedPeriod, '--unused');
  const cutoffDay = unusedMs === undefined ? '' : new Date(Date.now() - unusedMs).toISOString().slice(0, 10);
  // If a user has never connected, measure inactivity from the invitation date.
  const matchesFilter = ({ removed_at, last_seen, created_at }: PersonInfo): boolean =>
    unusedPeriod === undefined || (removed_at === undefined && (last_seen ?? created_at.slice(0, 10)) <= cutoffDay);
  const matchingPeople = people.filter(matchesFilter).toSorted((a, b) => a.name.localeCompare(b.name));
  const emptyMessage =
    people.length > 0
      ? `No users have been inactive for ${unusedPeriod ?? ''}.\n`
      : 'There are no users yet. Invite one with: ctx hub invite <name>\n';
  run.printResult(
    'hub_people',
    { people: matchingPeople, no_expiry },
    (matchingPeople.length > 0 ? formatPeopleTable(matchingPeople) : emptyMessage) + formatNoExpiry(no_expiry),
  );
}

async function changeRole(run: CommandRun<HubFlags>, name: string, role: string): Promise<void> {
  const body = { kind: 'person_role', name, role: parseRole(role) } as const;
  const { person, unconfirmed_nodes } = await requestHub(run, body, 'person');
  run.printResult('hub_person', { person, unconfirmed_nodes }, `${name} has the role ${person.role}\n`);
  warnOfUnconfirmedNodes(run, unconfirmed_nodes);
}

async function removeUser(
  run: CommandRun<HubFlags<never, 'invited' | 'hide' | 'keepTokens' | 'repository'>>,
  userOrMachine: string,
): Promise<void> {
  const { io, flags } = run;
  // The argument is a user (`ada`), one of their machines (`ada@laptop`), or a CI token (`repository@@shop`).
  const typedName = flags.repository === true ? repositoryClientName(userOrMachine) : userOrMachine;
  const target = typedName.replace(/(?<=^repository@@).+/s, normalizeProjectName);
  // Split at the first `@`. Without one, the whole argument is the name.
  const [, name = userOrMachine, machine] = /^([^@]*)@(.*)$/s.exec(target) ?? [];
  const body = {
    kind: 'person_remove',
    name,
    machine,
    invited: flags.invited === true ? true : undefined,
    keep_tokens: flags.keepTokens === true ? true : undefined,
  } as const;
  const {
    removed: removedNames,
    invited: invitees,
    tokens = [],
    unconfirmed_nodes,
  } = await requestHub(run, body, 'removed');
  let text = `Removed ${removedNames.join(', ')}. Their tokens are revoked and their connections are closed.\n`;
  if (tokens.length > 0) {
    text +=
      flags.keepTokens === true
        ? `These tokens that they created still work, also for them: ${tokens.join(', ')}\n`
        : `These tokens that they created are revoked too: ${tokens.join(', ')}. To replace one: ctx hub invite\n`;
  }
  run.printResult(
    'hub_removed',
    { removed: removedNames, invited: invitees, tokens, unconfirmed_nodes },
    nameRepositories(text),
  );
  warnOfUnconfirmedNodes(run, unconfirmed_nodes);
  for (const person of flags.hide === true ? removedNames : []) {
    const { count, entry_count, notes } = await requestMark(run, {
      mark: 'hidden',
      reason: `${person} was removed`,
      of: { person },
    });
    const hiddenEntries = pluralize(entry_count ?? count, 'entry', 'entries');
    const hiddenNotes = notes === undefined ? '' : ` and ${pluralize(notes, 'note')}`;
    io.stderr(
      `Hid ${hiddenEntries}${hiddenNotes} by ${nameRepositories(person)}. To undo: ctx hub unhide --person ${person}\n`,
    );
  }
  if (invitees.length === 0) return;
  io.stderr(
    `ctx: ${userOrMachine} had invited ${invitees.join(', ')}, who can still connect. To remove a user: ctx hub remove <name>\n`,
  );
}

/** Formats an audit event: the time, actor and event name, then the other fields as `name=value`. */
function formatAuditLine({ at, event, by, ...details }: AuditLine): string {
  const fields = Object.entries(details).map(([name, value]) => `${name}=${JSON.stringify(value)}`);
  return nameRepositories(`${[formatUtcTime(at), by ?? '-', event, ...fields].join('  ')}\n`);
}

async function showAuditLog(run: CommandRun<HubFlags<'since' | 'person'>>): Promise<void> {
  const { since: age, person } = run.flags;
  const since = age === undefined ? age : new Date(Date.now() - parseDuration(age, '--since')).toISOString();
  const { lines, other_nodes } = await requestHub(run, { kind: 'audit', since, person }, 'audit');
  run.printResult('hub_audit', { lines, other_nodes }, lines.map(formatAuditLine).join(''));
  if (other_nodes.length === 0) return;
  run.io.stderr(`ctx: warning: ${other_nodes.join(' and ')} did not respond, so some events may be missing.\n`);
}

const buildHelp = (examples: string): string => `
Run this on the hub's machine, or on any machine where you joined as an
operator.

Examples:
${examples}`;
const HELP = {
  invite: buildHelp(
    '  $ ctx hub invite ada\n  $ ctx hub invite lena --browser\n  $ ctx hub invite --from team.csv\n  $ ctx hub invite --repository shop\n',
  ),
  people: buildHelp('  $ ctx hub people\n  $ ctx hub people --unused 90d\n'),
  role: buildHelp('  $ ctx hub role ada reader\n'),
  remove: buildHelp('  $ ctx hub remove ada\n  $ ctx hub remove ada@laptop\n  $ ctx hub remove --repository shop\n'),
  audit: buildHelp('  $ ctx hub audit --since 7d --person ada\n'),
};

export function addPeopleCommands(hub: Command, context: HubCommandContext): void {
  const runInvite = async (run: CommandRun<InviteFlags>, name: string | undefined): Promise<void> => {
    const { from, repository, role, expires, agent, browser } = run.flags;
    if (browser === true && (repository !== undefined || agent !== undefined))
      throw new HubError('usage', '--browser cannot be combined with --agent or --repository.');
    if (repository !== undefined) {
      const hasUserOptions = [name, from, role, expires, agent].some((option) => option !== undefined);
      if (!hasUserOptions) return inviteRepository(run, repository);
      throw new HubError('usage', '--repository cannot be combined with a name, --from, --role, --expires or --agent.');
    }

    if ((name === undefined) === (from === undefined))
      throw new HubError('usage', 'Specify either a name, as in "ctx hub invite ada", or --from <file>.');
    if (agent === true) {
      if (name !== undefined && role === undefined && expires === undefined) return inviteAgent(run, name);
      throw new HubError('usage', '--agent requires a name, and cannot be combined with --from, --role or --expires.');
    }

    // Validate the options first. `offerToOpenHub` may restart the hub, which is pointless for an invalid request.
    if (role !== undefined) parseRole(role);
    if (expires !== undefined) parseDuration(expires, '--expires');
    return name === undefined ? inviteAll(run, from ?? '') : inviteUser(run, name);
  };

  addRemoteFlags(
    addHubCommand(hub, context, 'invite [name]', 'Create an invitation for a user', HELP.invite, runInvite),
  )
    .option('--from <file>', 'Invite the users listed in a file. Each line has a name and an optional role')
    .option('--role <role>', `One of ${ROLES.join(', ')} (default: writer)`)
    .option('--repository <project>', 'Create a repository token, with which CI shares for this project')
    .option('--browser', 'Create a one-time link that opens the web UI without ctx')
    .option('--agent', 'Create a read-only token for an AI agent or CI job')
    .option('--no-input', 'Never prompt')
    .option('--expires <time>', 'How long the invitation is valid, such as 12h (default: 7d)')
    .option(
      '--address <addresses>',
      "Hub address to put in the invitation, if the hub doesn't know its public address",
    );

  addRemoteFlags(addHubCommand(hub, context, 'people', 'List users', HELP.people, listPeople)).option(
    '--unused <time>',
    "Only users who haven't connected within this period, such as 90d",
  );
  addRemoteFlags(addHubCommand(hub, context, 'role <name> <role>', "Change a user's role", HELP.role, changeRole));
  addRemoteFlags(
    addHubCommand(hub, context, 'remove <name>', 'Remove a user or one of their machines', HELP.remove, removeUser),
  )
    .option('--repository', 'Revoke the repository token of the project with this name')
    .option('--hide', 'Also hide all entries and notes that the user wrote')
    .option('--invited', 'Also remove everyone that the user invited')
    .option('--keep-tokens', 'Keep the agent and repository tokens that the user created');

  addRemoteFlags(addHubCommand(hub, context, 'audit', 'Show the audit log', HELP.audit, showAuditLog))
    .option('--since <time>', 'Only events within this period, such as 12h or 7d')
    .option('--person <name>', 'Only events that involve this user');
}
