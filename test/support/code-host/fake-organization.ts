/**
 * The organization `acme` on a stand-in for GitHub Enterprise Server or GitLab. The routes and fields follow GitHub's
 * "List organization repositories" and "Get a repository", and GitLab's Groups and Projects APIs.
 */

import fs from 'node:fs';
import path from 'node:path';
import { type Files, newUpstream, type Upstream } from '../upstream';
import { type ApiReply, type ApiRequest, FakeHost, FakeRepository, replyWithPage } from './fake-host';

export interface Member {
  readonly id: number;
  readonly upstream: Upstream;
  name: string;
  visibility: 'public' | 'internal' | 'private';
  isArchived: boolean;
  isFork: boolean;
  /** GitLab lists a deleted project for some days. */
  isDeleted?: boolean;
  /** Replace those in the API's description. */
  fields?: object;
}

type Traits = Partial<Omit<Member, 'id' | 'upstream' | 'name'>>;

const FORMATS = {
  github: ({ id, name, visibility, isArchived, isFork }: Member, isEmpty: boolean) => ({
    id,
    name,
    full_name: `acme/${name}`,
    owner: { login: 'acme', type: 'Organization' },
    private: visibility !== 'public',
    visibility,
    archived: isArchived,
    fork: isFork,
    default_branch: isEmpty ? undefined : 'main',
    clone_url: `http://127.0.0.1:9/acme/${name}.git`,
  }),
  gitlab: ({ id, name, visibility, isArchived, isFork, isDeleted }: Member, isEmpty: boolean) => ({
    id,
    path: path.posix.basename(name),
    path_with_namespace: `acme/${name}`,
    visibility,
    archived: isArchived,
    default_branch: isEmpty ? null : 'main',
    marked_for_deletion_on: isDeleted ? '2026-01-31' : null,
    http_url_to_repo: `http://127.0.0.1:9/acme/${name}.git`,
    ...(isFork && { forked_from_project: { id: 1 } }),
  }),
};

export class FakeOrganization {
  readonly members = new Map<string, Member>();
  readonly host = new FakeHost((request) => this.reply(request));
  /** Empty repositories at the start of the list, so that it has two pages. */
  fillerCount = 100;
  /** Replaces the reply for a page of the list. */
  intercept: ((page: number) => ApiReply | undefined) | undefined;
  /** Whether public repositories need the token too. Set it before creating them. */
  requiresSignIn = true;
  apiRequestCount = 0;
  private readonly readable: string[] = [];

  constructor(private readonly kind: keyof typeof FORMATS) {}

  get url(): string {
    return `${this.host.serverUrl}/acme`;
  }

  createToken(): string {
    return this.host.createToken({ user: 'hub', repositories: this.readable, canPush: false, canPost: false });
  }

  create(name: string, files: Files, traits: Traits = {}): Member {
    const upstream = newUpstream(path.posix.basename(name), files);
    upstream.git('config', 'uploadpack.allowFilter', 'true');
    const id = 1_000 + this.host.createId();
    const member: Member = { id, upstream, name, visibility: 'public', isArchived: false, isFork: false, ...traits };
    this.serve(member);
    return member;
  }

  get(name: string): Member {
    const member = this.members.get(name);
    if (member === undefined) throw new Error(`There is no repository ${name}.`);
    return member;
  }

  remove(name: string): Member {
    const member = this.get(name);
    this.members.delete(name);
    this.host.repositories.delete(`acme/${name}`);
    return member;
  }

  /** Adds a repository, or brings one back under another name. */
  serve(member: Member, name = member.name): void {
    this.members.set(name, Object.assign(member, { name }));
    this.readable.push(`acme/${name}`);
    const dir = fs.realpathSync(path.join(member.upstream.dir, '.git'));
    const repository = new FakeRepository(name, dir, member.id);
    repository.isPublic = !this.requiresSignIn && member.visibility === 'public';
    this.host.repositories.set(`acme/${name}`, repository);
  }

  private reply(request: ApiRequest): ApiReply {
    const { route, url, token } = request;
    this.apiRequestCount++;
    const isGitHub = this.kind === 'github';
    const [base, owner] = isGitHub ? ['GET /api/v3', '/orgs/acme'] : ['GET /api/v4', '/groups/acme'];
    const notFound = [404, { message: 'Not Found' }] as const;
    if (!route.startsWith(base)) return notFound;
    if (token === undefined && this.requiresSignIn) return [401, { message: 'Bad credentials' }];
    const resource = route.slice(base.length).toLowerCase();
    const format = FORMATS[this.kind];
    if (resource === owner) return [200, isGitHub ? { login: 'acme', id: 65 } : { full_path: 'acme', id: 65 }];
    const members = [...this.members.values()].filter(
      ({ visibility }) => token !== undefined || visibility === 'public',
    );
    const member = members.find(({ id, name }) => resource === (isGitHub ? `/repos/acme/${name}` : `/projects/${id}`));
    if (member !== undefined) return [200, format(member, false)];
    if (resource !== `${owner}/${isGitHub ? 'repos' : 'projects'}`) return notFound;

    const hasSubgroups = url.searchParams.get('include_subgroups') === 'true';
    const filler = { visibility: 'public', isArchived: false, isFork: false } as Member;
    const items = [
      ...Array.from({ length: this.fillerCount }, (_, id) => format({ ...filler, id, name: `empty-${id}` }, true)),
      ...members
        .filter(({ name }) => hasSubgroups || !name.includes('/'))
        .map((listed) => ({ ...format(listed, false), ...listed.fields })),
    ];
    return this.intercept?.(Number(url.searchParams.get('page'))) ?? replyWithPage(items, request, isGitHub ? 30 : 20);
  }
}
