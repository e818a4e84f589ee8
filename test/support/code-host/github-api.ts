/** The parts of GitHub's REST and GraphQL APIs that the CI jobs use, with their status codes and error bodies. */

import {
  type ApiReply,
  type ApiRequest,
  type FakeApi,
  type FakeHost,
  type FakePull,
  type FakeRepository,
  OWNER_ID,
  replyWithPage,
} from './fake-host';

const DEFAULT_PAGE_SIZE = 30;
const MAX_BODY_LENGTH = 65_536;
const NOT_FOUND: ApiReply = [404, { message: 'Not Found' }];
const NOT_ACCESSIBLE = 'Resource not accessible by integration';

const invalid = (message: string): ApiReply => [422, { message: 'Validation Failed', errors: [{ message }] }];
const failGraphQl = (message: string): ApiReply => [200, { data: null, errors: [{ message }] }];

const toGitHubRepository = ({ id, name, isPublic }: FakeRepository, { serverUrl }: FakeHost): object => ({
  id,
  full_name: name,
  html_url: `${serverUrl}/${name}`,
  owner: { id: OWNER_ID },
  visibility: isPublic ? 'public' : 'private',
  default_branch: 'main',
  allow_squash_merge: true,
});

export const toGitHubPull = (repository: FakeRepository, pull: FakePull): object => ({
  number: pull.number,
  node_id: `${repository.name}#${pull.number}`,
  html_url: `https://github.example/${repository.name}/pull/${pull.number}`,
  title: pull.title,
  body: pull.body === '' ? null : pull.body,
  state: pull.state === 'open' ? 'open' : 'closed',
  merged_at: pull.state === 'merged' ? '2030-01-01T00:00:00Z' : null,
  auto_merge: pull.hasAutoMerge ? { merge_method: 'squash' } : null,
  base: { ref: pull.base },
  head: {
    ref: pull.branch,
    sha: repository.readHead(pull),
    repo: { full_name: pull.isFork ? 'ada/fork' : repository.name },
  },
});

function handleGraphQl({ token, body }: ApiRequest, host: FakeHost): ApiReply {
  const { query, variables } = body as { query: string; variables: { input?: Record<string, string> } };
  if (query.includes('viewer')) return [200, { data: { viewer: { login: token?.user } } }];
  const [name = '', number] = variables.input?.['pullRequestId']?.split('#') ?? [];
  const repository = host.findRepository(name, token);
  const pull = repository?.pulls[Number(number) - 1];
  if (repository === undefined || pull === undefined) return failGraphQl('Could not resolve to a node');
  if (token?.canPush !== true) return failGraphQl(NOT_ACCESSIBLE);
  const isEnabling = query.includes('enablePullRequestAutoMerge(');
  if (isEnabling && !repository.hasRequiredChecks) return failGraphQl('Pull request Pull request is in clean status');
  if (isEnabling && variables.input?.['expectedHeadOid'] !== repository.readHead(pull))
    return failGraphQl('Head branch was modified');
  pull.hasAutoMerge = isEnabling;
  return [200, { data: {} }];
}

function handleComments(route: string, request: ApiRequest, repository: FakeRepository, host: FakeHost): ApiReply {
  const id = Number(/\d+/.exec(route)?.[0]);
  const text = String(request.body['body']);
  if (text.length > MAX_BODY_LENGTH) return invalid('Body is too long (maximum is 65536 characters)');
  const pull = route.endsWith('/comments')
    ? repository.pulls[id - 1]
    : repository.pulls.find(({ comments }) => comments.some((comment) => comment.id === id));
  if (pull === undefined) return NOT_FOUND;
  const index = pull.comments.findIndex((comment) => comment.id === id);
  switch (route.replace(/\d+/, ':id')) {
    case 'GET /issues/:id/comments': {
      const comments = pull.comments.map((comment) => ({ ...comment, user: { login: comment.user } }));
      return replyWithPage(comments, request, DEFAULT_PAGE_SIZE);
    }
    case 'POST /issues/:id/comments':
      pull.comments.push({ id: host.createId(), user: request.token?.user ?? '', body: text });
      return [201, {}];
    case 'PATCH /issues/comments/:id':
      Object.assign(pull.comments[index] ?? {}, { body: text });
      return [200, {}];
    case 'DELETE /issues/comments/:id':
      pull.comments.splice(index, 1);
      return [204];
    default:
      return NOT_FOUND;
  }
}

function createPull({ token, body }: ApiRequest, repository: FakeRepository): ApiReply {
  const { head: branch, ...fields } = body as { head: string; base: string; title: string; body: string };
  if (token?.isJobToken === true && !repository.jobsMayOpenPulls)
    return [403, { message: 'GitHub Actions is not permitted to create or approve pull requests.' }];
  if (repository.readBranch(branch) === undefined) return invalid('head is invalid');
  if (repository.pulls.some((pull) => pull.branch === branch && pull.state === 'open' && !pull.isFork))
    return invalid(`A pull request already exists for ${branch}.`);
  return [201, toGitHubPull(repository, repository.openPull({ branch, ...fields }))];
}

function listPulls(request: ApiRequest, repository: FakeRepository): ApiReply {
  const state = request.url.searchParams.get('state') ?? 'open';
  // GitHub ignores a `head` filter that has no owner.
  const [owner, branch] = request.url.searchParams.get('head')?.split(':') ?? [];
  const pulls = repository.pulls
    .filter((pull) => state === 'all' || (pull.state === 'open') === (state === 'open'))
    .filter(
      (pull) =>
        branch === undefined ||
        (pull.branch === branch && !pull.isFork && repository.name.startsWith(`${owner ?? ''}/`)),
    );
  return replyWithPage(pulls.map((pull) => toGitHubPull(repository, pull)).reverse(), request, DEFAULT_PAGE_SIZE);
}

function handlePull(route: string, { token, body }: ApiRequest, repository: FakeRepository): ApiReply {
  const pull = repository.pulls[Number(/\d+/.exec(route)?.[0]) - 1];
  if (pull === undefined) return NOT_FOUND;
  if (route.startsWith('PATCH ')) Object.assign(pull, body);
  if (!/^PUT .*\/merge$/.test(route)) return [200, toGitHubPull(repository, pull)];
  if (token?.canPush !== true) return [403, { message: NOT_ACCESSIBLE }];
  if (repository.hasRequiredChecks) return [405, { message: 'Required status check "test" is expected.' }];
  if (body['sha'] !== repository.readHead(pull)) return [409, { message: 'Head branch was modified.' }];
  repository.merge(pull);
  return [200, { merged: true }];
}

export const GITHUB_API: FakeApi = (request, host) => {
  if (request.token === undefined) return [401, { message: 'Bad credentials' }];
  if (request.route === 'POST /graphql') return handleGraphQl(request, host);
  const [, method = '', name = '', rest = ''] = /^(\w+) \/repos\/([^/]+\/[^/]+)(\/.*)?$/.exec(request.route) ?? [];
  const repository = host.findRepository(name, request.token);
  if (repository === undefined) return NOT_FOUND;
  if (method !== 'GET' && !request.token.canPost) return [403, { message: NOT_ACCESSIBLE }];
  const route = `${method} ${rest}`;
  if (route === 'GET ') return [200, toGitHubRepository(repository, host)];
  if (route === 'GET /pulls') return listPulls(request, repository);
  if (route === 'POST /pulls') return createPull(request, repository);
  if (rest.startsWith('/issues/')) return handleComments(route, request, repository, host);
  return rest.startsWith('/pulls/') ? handlePull(route, request, repository) : NOT_FOUND;
};
