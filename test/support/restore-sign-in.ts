/** Links repositories and signs people and jobs in on a real hub, and probes what each link and account can do. */

import { HubError, onHubError } from '../../core/base/errors';
import { formatPublicAddress } from '../../core/model/protocol/public-address';
import type { HubResponse } from '../../core/model/protocol/responses';
import { JOB_PURPOSES, type JobPurpose } from '../../core/model/protocol/sign-in';
import type { HubProcess } from './hub-process';
import { probeToken, type Scenario, type Token } from './restore-scenario';
import { buildEnrollment, buildJobRequest, gitHubClaims, personClaims, SAMPLE_LINK } from './sign-in/claims';
import { type Claims, nowInSeconds, type TestIssuer } from './sign-in/issuer';
import { linkProject, postJob, postPerson, toPublicAddress } from './sign-in/real-hub';

/** Something other than a hub token that can give access. */
interface Grant {
  /** For a link or an account, the code with which a restore reports that it no longer works. */
  readonly kind: 'link' | 'identity' | 'used ID token';
  readonly label: string;
  /** Signs in, and lists the resulting permissions. */
  readonly probe: (hub: HubProcess) => Promise<readonly string[]>;
}

/** Machines enroll with an ID token of this age, so that a renewal extends their access. */
const ENROLLMENT_AGE_S = 600;

const ignoreRefusal = onHubError((): readonly string[] => [], 'forbidden');
const getAddress = (hub: HubProcess): string => formatPublicAddress(toPublicAddress(hub));

export class SignInScenario {
  private readonly grantsByLabel = new Map<string, Grant>();
  private readonly signedInUsers = new Set<string>();

  constructor(
    readonly scenario: Scenario,
    private readonly issuer: TestIssuer,
  ) {}

  get grants(): readonly Grant[] {
    return [...this.grantsByLabel.values()];
  }

  async link(project: string, repositoryId: string): Promise<void> {
    const link = { ...SAMPLE_LINK, issuer: this.issuer.url, repository_id: repositoryId };
    await linkProject(this.scenario.hub, project, link);
    const probeJob = async (hub: HubProcess, purpose: JobPurpose): Promise<readonly string[]> => {
      // A restored hub refuses a token from the second in which it was restored, because `iat` is rounded down.
      const idToken = await this.signJob(hub, repositoryId, { iat: nowInSeconds() + 1 });
      return this.probeIdToken(hub, idToken, purpose);
    };
    this.keep('link', repositoryId, async (hub) =>
      (await Promise.all(JOB_PURPOSES.map((purpose) => probeJob(hub, purpose)))).flat(),
    );
  }

  async unlink(project: string): Promise<void> {
    const client_id = (await this.findLink(project))?.client_id;
    if (client_id !== undefined) await this.scenario.control('client_revoke', { client_id });
  }

  async limitLink(project: string): Promise<void> {
    await this.scenario.limit((await this.requireLink(project)).client_id, { origins: [project] });
  }

  async startJob(project: string, purpose: JobPurpose): Promise<void> {
    const { hub } = this.scenario;
    const idToken = await this.signJob(hub, (await this.requireLink(project)).link?.repository_id ?? '');
    const { request, token } = buildJobRequest(idToken, purpose);
    await postJob(hub, request);
    const { label } = this.scenario.keep('job', `${purpose} ${project}`, token);
    this.keep('used ID token', label, (target) => this.probeIdToken(target, idToken, purpose));
  }

  async enroll(user: string): Promise<Token> {
    const { client, token } = await this.enrollAt(this.scenario.hub, user);
    this.keepAccount(user);
    return this.scenario.keep('machine', client, token);
  }

  /** Renews each of the user's machines, including those that joined with an invitation. */
  async renew(user: string): Promise<void> {
    const { hub, tokens } = this.scenario;
    for (const { text } of tokens.filter(({ label }) => label.includes(`machine ${user}@`)))
      await postPerson(hub, { id_token: await this.issuer.sign(personClaims(user)) }, text).catch(ignoreRefusal);
  }

  async linkAccount(user: string): Promise<void> {
    await this.scenario.control('person_identity', { name: user, subject: personClaims(user)['sub'] });
    this.keepAccount(user);
  }

  /** Removes `user` if they have an account, or else another user who has one. */
  async removeSignedInUser(user: string): Promise<void> {
    const name = this.signedInUsers.has(user) ? user : [...this.signedInUsers].at(-1);
    await this.scenario.control('person_remove', { name });
  }

  private keep(kind: Grant['kind'], name: string, probe: Grant['probe']): void {
    const label = `${kind} ${name}`;
    this.grantsByLabel.set(label, { kind, label, probe });
  }

  private keepAccount(user: string): void {
    this.signedInUsers.add(user);
    this.keep('identity', user, (hub) =>
      this.enrollAt(hub, user).then(
        async ({ client, token }) => [
          `sign in as ${client.split('@')[0] ?? ''}`,
          ...(await probeToken(hub, { kind: 'machine', text: token })),
        ],
        ignoreRefusal,
      ),
    );
  }

  private async enrollAt(hub: HubProcess, user: string) {
    const claims = { ...personClaims(user), iat: nowInSeconds() - ENROLLMENT_AGE_S };
    const { request, token } = await buildEnrollment(this.issuer, getAddress(hub), claims);
    return { ...(await postPerson(hub, request)), token };
  }

  private signJob(hub: HubProcess, repositoryId: string, changes: Claims = {}): Promise<string> {
    return this.issuer.sign({ ...gitHubClaims(getAddress(hub)), repository_id: repositoryId, ...changes });
  }

  private probeIdToken(hub: HubProcess, idToken: string, purpose: JobPurpose): Promise<readonly string[]> {
    const { request, token } = buildJobRequest(idToken, purpose);
    return postJob(hub, request).then(async ({ project }) => {
      const abilities = await probeToken(hub, { kind: 'job', text: token });
      return [`sign in to ${purpose}`, ...abilities].map((ability) => `${ability} as ${project}'s ${purpose} job`);
    }, ignoreRefusal);
  }

  private async findLink(project: string) {
    const { clients } = await this.scenario.control<Extract<HubResponse, { kind: 'clients' }>>('client_list');
    return clients.find((client) => client.project === project && client.link && client.revoked_at === undefined);
  }

  private async requireLink(project: string) {
    const client = await this.findLink(project);
    if (client === undefined) throw new HubError('invalid', `${project} is not linked.`);
    return client;
  }
}
