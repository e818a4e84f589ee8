/** The parts of GitLab's REST API that the CI jobs use, with their status codes and error bodies. */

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

const DEFAULT_PAGE_SIZE = 20;
const NOT_FOUND: ApiReply = [404, { message: '404 Not found' }];
const FORBIDDEN: ApiReply = [403, { message: '403 Forbidden' }];

/** The merge requests whose pipeline has started. GitLab creates a pipeline some time after a push. */
const withPipeline = new WeakSet<FakePull>();

const toUserId = (user = ''): number => Buffer.from(user).reduce((id, byte) => (id * 31 + byte) % 1_000_003, 0);

/** What `glab api projects/<id>` prints. */
export const toGitLabProject = ({ id, name, isPublic }: FakeRepository, { serverUrl }: FakeHost): object => ({
  id,
  path_with_namespace: name,
  web_url: `${serverUrl}/${name}`,
  namespace: { id: OWNER_ID },
  visibility: isPublic ? 'public' : 'private',
  default_branch: 'main',
  ci_config_path: '',
});

const toMergeRequest = (repository: FakeRepository, pull: FakePull): object => ({
  iid: pull.number,
  web_url: `https://gitlab.example/${repository.name}/-/merge_requests/${pull.number}`,
  title: pull.title,
  description: pull.body.trim(),
  state: pull.state === 'open' ? 'opened' : pull.state,
  source_project_id: pull.isFork ? 2 : 1,
  target_project_id: 1,
  source_branch: pull.branch,
  target_branch: pull.base,
  sha: repository.readHead(pull),
  merge_when_pipeline_succeeds: pull.hasAutoMerge,
  detailed_merge_status: withPipeline.has(pull) ? 'ci_still_running' : 'preparing',
  head_pipeline: withPipeline.has(pull) ? { sha: repository.readHead(pull), ref: pull.branch } : null,
});

function handleNotes(route: string, request: ApiRequest, pull: FakePull, host: FakeHost): ApiReply {
  const body = String(request.body['body']).trim();
  if (route === 'GET /notes') {
    const notes = pull.comments.map((comment) => ({ ...comment, author: { id: toUserId(comment.user) } }));
    return replyWithPage(
      request.url.searchParams.get('sort') === 'asc' ? notes : notes.reverse(),
      request,
      DEFAULT_PAGE_SIZE,
    );
  }
  if (route === 'POST /notes') {
    pull.comments.push({ id: host.createId(), user: request.token?.user ?? '', body });
    return [201, {}];
  }
  const note = pull.comments.find(({ id }) => route.endsWith(`/notes/${id}`));
  if (note === undefined) return NOT_FOUND;
  if (note.user !== request.token?.user) return FORBIDDEN;
  if (route.startsWith('PUT ')) note.body = body;
  else if (route.startsWith('DELETE ')) pull.comments.splice(pull.comments.indexOf(note), 1);
  else return NOT_FOUND;
  return route.startsWith('PUT ') ? [200, {}] : [204];
}

function handleMergeRequest(route: string, { body }: ApiRequest, repository: FakeRepository, pull: FakePull): ApiReply {
  if (route === 'GET ') {
    const reply = toMergeRequest(repository, pull);
    withPipeline.add(pull);
    return [200, reply];
  }
  if (route === 'PUT ') {
    const { title = pull.title, description = pull.body, state_event: event } = body;
    Object.assign(pull, { title, body: description, state: event === 'close' ? 'closed' : pull.state });
  } else if (route === 'PUT /merge') {
    if (!withPipeline.has(pull) || body['auto_merge'] !== true) return [405, { message: '405 Method Not Allowed' }];
    if (body['sha'] !== repository.readHead(pull))
      return [409, { message: 'SHA does not match HEAD of source branch' }];
    pull.hasAutoMerge = true;
  } else if (route === 'POST /cancel_merge_when_pipeline_succeeds') pull.hasAutoMerge = false;
  else return NOT_FOUND;
  return [route.startsWith('POST ') ? 201 : 200, toMergeRequest(repository, pull)];
}

function handleList(request: ApiRequest, repository: FakeRepository): ApiReply {
  if (request.route.startsWith('GET ')) {
    const pulls = repository.pulls.filter(({ branch }) => branch === request.url.searchParams.get('source_branch'));
    return replyWithPage(pulls.map((pull) => toMergeRequest(repository, pull)).reverse(), request, DEFAULT_PAGE_SIZE);
  }
  const fields = request.body as Record<'source_branch' | 'target_branch' | 'title' | 'description', string>;
  const { source_branch: branch, target_branch: base, title, description: body } = fields;
  if (repository.pulls.some((pull) => pull.branch === branch && pull.state === 'open' && !pull.isFork))
    return [409, { message: ['Another open merge request already exists for this source branch'] }];
  return [201, toMergeRequest(repository, repository.openPull({ branch, base, title, body }))];
}

export const GITLAB_API: FakeApi = (request, host) => {
  const { token } = request;
  if (token === undefined || token.isJobToken === true) return [401, { message: '401 Unauthorized' }];
  if (request.route === 'GET /api/v4/user') return [200, { id: toUserId(token.user) }];
  const [, method = '', project = '', iid, rest = ''] =
    /^(\w+) \/api\/v4\/projects\/([^/]+)\/merge_requests(?:\/(\d+)(\/.*)?)?$/.exec(request.route) ?? [];
  const repository = host.findRepository(decodeURIComponent(project), token);
  if (repository === undefined) return [404, { message: '404 Project Not Found' }];
  // A Reporter can comment, but only a Developer can change merge requests.
  if (method !== 'GET' && !(rest.startsWith('/notes') ? token.canPost : token.canPush)) return FORBIDDEN;
  if (iid === undefined) return handleList(request, repository);
  const pull = repository.pulls[Number(iid) - 1];
  if (pull === undefined) return NOT_FOUND;
  return rest.startsWith('/notes')
    ? handleNotes(`${method} ${rest}`, request, pull, host)
    : handleMergeRequest(`${method} ${rest}`, request, repository, pull);
};
