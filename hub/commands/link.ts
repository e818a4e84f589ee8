/** `ctx hub link` and `ctx hub unlink`, which let a repository's CI jobs sign in without a secret. */

import path from 'node:path';
import type { Command } from 'commander';
import { HubError } from '../../core/base/errors';
import { getProjectSuffix } from '../../core/integrations/ci/project-slug';
import { sha256Hex } from '../../core/machine/files/sha256';
import { normalizeProjectName } from '../../core/machine/lookup/typed-names';
import { isProjectName, toProjectName } from '../../core/model/entry/entry';
import { escapeLine } from '../../core/model/entry/untrusted-text';
import { LINK_HOSTS, linkSchema, type RepositoryLink } from '../../core/model/protocol/repository-link';
import { isRepositoryClient } from '../../core/model/protocol/roles';
import { parseWithSchema } from '../../core/model/protocol/schemas';
import { addHubCommand, type CommandRun, formatTable, type HubCommandContext } from './command-helpers';
import { addRemoteFlags, type HubFlags, requestHub } from './hub-request';
import { DEFAULT_ISSUERS, readRepositoryList, type RepositoryInfo } from './repository-list';
import { warnOfUnconfirmedNodes } from './unconfirmed-nodes';

type RepositoryFlag = 'codeHost' | 'repository' | 'repositoryId' | 'ownerId';
type LinkFlags = HubFlags<
  RepositoryFlag | 'from' | 'issuer' | 'folder' | 'branch' | 'workflow',
  'allowPublicReads' | 'takeOver' | 'dryRun'
>;

interface PlannedLink {
  readonly link: RepositoryLink;
  readonly isPublic: boolean;
  /** Whether the repository came from a list, so that the operator may never have seen it. */
  readonly isListed: boolean;
}

function parseProject(text: string): string {
  const project = normalizeProjectName(text);
  if (isProjectName(project)) return project;
  throw new HubError(
    'usage',
    `"${escapeLine(text)}" is not a project name. Use a name such as shop, without an owner.`,
  );
}

/** Normalizes a path in the repository, such as `./services\api/`. */
const toRepositoryPath = (text: string): string =>
  path.posix.normalize(`/${text.trim().replaceAll('\\', '/')}`).replaceAll(/^\/|\/$/g, '');

/** Completes a link with the flags, and with the defaults of `ctx ci setup`. */
function buildLink(info: RepositoryInfo, flags: LinkFlags): RepositoryLink {
  const folder = toRepositoryPath(flags.folder ?? '');
  const isGitHub = info.host === 'github';
  const defaultWorkflow = isGitHub ? `ctx${getProjectSuffix(folder, sha256Hex)}.yml` : '.gitlab-ci.yml';
  const workflow = toRepositoryPath(flags.workflow ?? info.workflow ?? defaultWorkflow);
  const link = {
    ...info,
    issuer: (flags.issuer ?? info.issuer).trim().replace(/\/$/, ''),
    folder,
    branch: (flags.branch ?? info.branch ?? 'main').trim().replace(/^refs\/heads\//, ''),
    workflow: isGitHub && !workflow.includes('/') ? `.github/workflows/${workflow}` : workflow,
    allow_public_reads: flags.allowPublicReads === true,
  };
  return parseWithSchema(linkSchema, link, 'usage', 'Invalid link');
}

async function readRepositories({ flags, io }: CommandRun<LinkFlags>): Promise<readonly RepositoryInfo[]> {
  const { from, repository, repositoryId, ownerId } = flags;
  if (from !== undefined) {
    if ([repository, repositoryId, ownerId, flags.codeHost].some((flag) => flag !== undefined))
      throw new HubError(
        'usage',
        '--from cannot be combined with --code-host, --repository, --repository-id or --owner-id.',
      );
    return readRepositoryList(from, io);
  }

  if (repositoryId === undefined || ownerId === undefined)
    throw new HubError('usage', 'Specify the repository with --from, or with both --repository-id and --owner-id.');
  const host = LINK_HOSTS.find((name) => name === (flags.codeHost ?? 'github').toLowerCase());
  if (host === undefined)
    throw new HubError(
      'usage',
      '--code-host must be github or gitlab. On other hosts, use: ctx hub invite --repository',
    );

  const ids = { owner_id: ownerId.trim(), repository_id: repositoryId.trim() };
  return [{ host, issuer: DEFAULT_ISSUERS[host], ...ids, repository: repository ?? '' }];
}

const describeRepository = ({ repository, repository_id }: RepositoryLink): string =>
  repository === '' ? `the repository with ID ${repository_id}` : `${escapeLine(repository)} (ID ${repository_id})`;

const isSameRepository = (a: RepositoryLink, b: RepositoryLink): boolean =>
  a.repository_id === b.repository_id && a.issuer === b.issuer;

/** Pairs each repository with its project, which by default is named after the repository or the folder. */
async function planLinks(run: CommandRun<LinkFlags>, name: string | undefined) {
  const repositories = await readRepositories(run);
  if (name !== undefined && repositories.length > 1) {
    const problem = `A project has one repository, but ${repositories.length} were listed.`;
    throw new HubError('usage', problem, { advice: 'Leave out the name.' });
  }

  const plannedLinks = new Map<string, PlannedLink>();
  for (const info of repositories) {
    const link = buildLink(info, run.flags);
    const defaultName = path.posix.basename(link.folder === '' ? link.repository : link.folder);
    if (name === undefined && defaultName === '') throw new HubError('usage', 'Specify the project to link.');
    const project = name === undefined ? toProjectName(normalizeProjectName(defaultName)) : parseProject(name);

    // Two repositories in a list may lead to the same project name, such as `acme/shop` and `other/shop`.
    const plannedLink = plannedLinks.get(project)?.link ?? link;
    if (!isSameRepository(plannedLink, link)) {
      const problem = `${describeRepository(plannedLink)} and ${describeRepository(link)} would both be named ${project}, so nothing was linked.`;
      throw new HubError('usage', problem, { advice: "Link each one separately, with its project's name." });
    }
    plannedLinks.set(project, { link, isPublic: info.isPublic === true, isListed: info.isListed === true });
  }
  return plannedLinks;
}

const fetchClients = async (run: CommandRun<HubFlags>) =>
  (await requestHub(run, { kind: 'client_list' }, 'clients')).clients;

type Client = Awaited<ReturnType<typeof fetchClients>>[number];

function listActiveLinks(clients: readonly Client[]) {
  const links = [];
  for (const { client_id, project, link, revoked_at } of clients)
    if (link !== undefined && revoked_at === undefined) links.push({ client_id, project, ...link });
  return links;
}

const fetchLinks = async (run: CommandRun<HubFlags>) => listActiveLinks(await fetchClients(run));

const isRepositoryToken = (client: Client): boolean =>
  isRepositoryClient(client) && client.link === undefined && client.revoked_at === undefined;

async function listLinks(run: CommandRun<LinkFlags>): Promise<void> {
  const links = await fetchLinks(run);
  const rows = links.map((link) => [
    link.project,
    describeRepository(link),
    ...[link.folder === '' ? '-' : link.folder, link.branch, link.workflow, link.issuer].map(escapeLine),
    link.allow_public_reads ? 'yes' : 'no',
  ]);
  const header = ['PROJECT', 'REPOSITORY', 'FOLDER', 'BRANCH', 'WORKFLOW', 'ISSUER', 'PUBLIC READS'];
  const emptyMessage = 'No repositories are linked. To link one, see: ctx hub link --help\n';
  run.printResult('hub_links', { links }, rows.length === 0 ? emptyMessage : formatTable(header, rows));
}

/**
 * Checks that a repository may be linked to a project. Anyone who can create a repository chooses its name, so a
 * matching name alone must not hand over an existing project.
 * @param clients the project's clients, including revoked ones, whose entries are still on the hub
 * @param mayTakeOver whether the operator chose this project or repository, or accepts matching names
 * @throws HubError `invalid`
 */
function checkLink(project: string, link: RepositoryLink, clients: readonly Client[], mayTakeOver: boolean): void {
  const [existingLink] = listActiveLinks(clients);
  if (existingLink !== undefined && !isSameRepository(existingLink, link)) {
    const advice = `To replace that link, first run: ctx hub unlink ${project}`;
    throw new HubError('invalid', `It is already linked to ${describeRepository(existingLink)}. ${advice}`);
  }
  if (existingLink === undefined && clients.length > 0 && !mayTakeOver) {
    const effect = clients.some(isRepositoryToken) ? 'take it over and revoke its repository token' : 'take it over';
    const advice = 'If it is the same project, link this repository alone, or add --take-over.';
    throw new HubError('invalid', `The project exists, and ${describeRepository(link)} would ${effect}. ${advice}`);
  }
  // Reject a pipeline file such as `ci.yml@group/other` or a URL, because GitLab's ID tokens don't name such a file.
  if (link.host === 'gitlab' && /@|^https?:/.test(link.workflow)) {
    const advice = `Use a token instead: ctx hub invite --repository ${project}`;
    throw new HubError(
      'invalid',
      `Its pipeline is defined outside the repository, so its jobs can't sign in. ${advice}`,
    );
  }
}

async function applyLink(
  run: CommandRun<LinkFlags>,
  project: string,
  link: RepositoryLink,
  hasToken: boolean,
): Promise<void> {
  const target = `${project} to ${describeRepository(link)}`;
  const workflowLabel = escapeLine(`${link.workflow} on ${link.branch}`);
  if (run.flags.dryRun === true) {
    const text = `Would link ${target}, to share from ${workflowLabel}.${hasToken ? ' Its repository token would be revoked.' : ''}\n`;
    run.printResult('hub_link_plan', { project, ...link, revokes_token: hasToken }, text);
    return;
  }
  const { client_id, revoked_token } = await requestHub(run, { kind: 'link', project, link }, 'linked', 20_000);
  const text = `Linked ${target}. It shares from ${workflowLabel}.${revoked_token ? ' Its repository token is revoked.' : ''}\n`;
  run.printResult('hub_link', { client_id, project, ...link, revoked_token }, text);
}

async function linkRepositories(run: CommandRun<LinkFlags>, name: string | undefined): Promise<void> {
  // Without a name, and with only the options that every command has, list the links.
  const { addr: _addr, tokenFile: _tokenFile, dataDir: _dataDir, json: _json, ...linkFlags } = run.flags;
  if (name === undefined && Object.keys(linkFlags).length === 0) return listLinks(run);

  const plannedLinks = await planLinks(run, name);
  const clientsByProject = Map.groupBy(await fetchClients(run), ({ project }) => project);
  for (const [project, { link, isPublic, isListed }] of plannedLinks) {
    try {
      const clients = clientsByProject.get(project) ?? [];
      const mayTakeOver = !isListed || name !== undefined || run.flags.takeOver === true;
      checkLink(project, link, clients, mayTakeOver);
      await applyLink(run, project, link, clients.some(isRepositoryToken));

      if (isPublic && !link.allow_public_reads) {
        const advice = 'To let them, link it again with --allow-public-reads.';
        run.io.stderr(
          `ctx: warning: ${project} is public, so its jobs can't read entries or update rules from the hub. ${advice}\n`,
        );
      }
    } catch (error) {
      // One repository that is rejected doesn't stop the others.
      if (!(error instanceof HubError) || error.code !== 'invalid') throw error;
      run.io.stderr(
        `ctx: ${project} ${run.flags.dryRun === true ? 'would not be' : 'was not'} linked: ${error.message}\n`,
      );
      run.exit.code = error.codeInfo.exit;
    }
  }
}

async function unlinkRepository(run: CommandRun<HubFlags>, name: string): Promise<void> {
  const project = parseProject(name);
  const client_id = (await fetchLinks(run)).find((link) => link.project === project)?.client_id;
  if (client_id === undefined)
    throw new HubError('invalid', `${project} is not linked. To list links, run: ctx hub link`);
  const { unconfirmed_nodes } = await requestHub(run, { kind: 'client_revoke', client_id }, 'revoked');
  const text = `Unlinked ${project}. Its jobs can no longer sign in.\n`;
  run.printResult('hub_unlinked', { client_id, project, unconfirmed_nodes }, text);
  warnOfUnconfirmedNodes(run, unconfirmed_nodes);
}

const LINK_HELP = `
The repository's jobs on GitHub or GitLab then sign in with their host's ID
token, and the project's repository token is revoked. Only the linked workflow
on the linked, protected branch can share. Without arguments, lists the links.

From a list of repositories, ctx skips those named like an existing project,
unless you add --take-over.

Examples:
  $ gh api repos/acme/shop | ctx hub link --from -
  $ gh api --paginate orgs/acme/repos | ctx hub link --from - --dry-run
  $ glab api projects/acme%2Fshop | ctx hub link --from -
  $ ctx hub link shop --repository-id 74 --owner-id 65
`;

export function addLinkCommands(hub: Command, context: HubCommandContext): void {
  const summary = "Let a repository's CI jobs sign in without a secret";
  addRemoteFlags(addHubCommand(hub, context, 'link [project]', summary, LINK_HELP, linkRepositories))
    .option('--from <file>', "Repositories as JSON from the host's API (- for standard input)")
    .option('--repository-id <id>', 'Numeric ID of the repository')
    .option('--owner-id <id>', 'Numeric ID of its owner or immediate group')
    .option('--repository <name>', 'Name of the repository, as a label')
    .option('--code-host <host>', 'github or gitlab (default: github)')
    .option('--issuer <url>', 'Issuer of the ID tokens, if you run the host yourself')
    .option('--folder <path>', "The project's folder in a monorepo")
    .option('--branch <name>', 'Branch that shares (default: the listed default branch, or main)')
    .option('--workflow <file>', 'Workflow file (default: as written by ctx ci setup)')
    .option('--allow-public-reads', 'Let jobs read entries even if the repository is public')
    .option('--take-over', 'Also link listed repositories to existing projects')
    .option('--dry-run', 'Show what would be linked, without changing anything');
  const unlinkHelp = '\nJobs that are running lose access too.\n\nExample:\n  $ ctx hub unlink shop\n';
  addRemoteFlags(
    addHubCommand(hub, context, 'unlink <project>', "Remove a repository's link", unlinkHelp, unlinkRepository),
  );
}
