/** Reads what each surface of ctx tells a user or an agent in one folder. */

import { Client, InMemoryTransport } from '@modelcontextprotocol/client';
import { createMcpServer } from '../../../cli/mcp/tools';
import { succeeded } from '../../support/projects';
import type { State } from './expected-states';
import type { Place, World } from './world';

/** An entry in the JSON output of any command. */
export interface Listed {
  readonly id: string;
  readonly title: string;
  readonly content: string;
  /** Set if the text comes from the hub instead of a file. */
  readonly sequence?: number;
  readonly standing?: string;
  readonly stage?: string;
  /** The text that counts, if the newest version has other text. */
  readonly counted?: { readonly content: string };
  readonly successor?: { readonly title: string };
  readonly conflicts_with?: { readonly title: string };
  readonly share_state?: State;
  readonly newer_version?: { readonly sequence: number; readonly content: string };
}

export interface Status {
  readonly outbox: number;
  readonly rejected: readonly unknown[];
  readonly flags: readonly Pick<Listed, 'title'>[];
  readonly states: readonly Pick<Listed, 'title' | 'share_state' | 'newer_version'>[];
}

export class Surfaces {
  constructor(
    private readonly world: World,
    private readonly folder: Place,
  ) {}

  async print(...args: readonly string[]): Promise<string> {
    const { stdout, stderr } = succeeded(await this.world.ctx(this.folder, args));
    return stdout + stderr;
  }

  private async json<T>(...args: readonly string[]): Promise<T> {
    return JSON.parse(succeeded(await this.world.ctx(this.folder, [...args, '--json'])).stdout) as T;
  }

  status(): Promise<Status> {
    return this.json('status');
  }

  async list(...args: readonly string[]): Promise<readonly Listed[]> {
    return (await this.json<{ entries: Listed[] }>('list', ...args)).entries;
  }

  async search(words: string): Promise<readonly Listed[]> {
    return (await this.json<{ entries: Listed[] }>('search', words)).entries;
  }

  async show(id: string): Promise<Listed> {
    return (await this.json<{ entry: Listed }>('show', id)).entry;
  }

  feed(): Promise<Pick<Status, 'flags'> & { readonly entries: readonly Listed[] }> {
    return this.json('feed', '--since', '2d');
  }

  async packet(): Promise<readonly Listed[]> {
    const { local, shared } = await this.json<Record<'local' | 'shared', Listed[]>>('agent', '--include-hub');
    return [...local, ...shared];
  }

  /** Calls an MCP tool. The server runs in this process, and reads what the last sync received. */
  async callTool(name: string, args: Record<string, unknown>): Promise<string> {
    const ignore = (): void => undefined;
    const io = {
      cwd: this.folder.dir,
      env: this.folder.env,
      signal: new AbortController().signal,
      stdout: ignore,
      stderr: ignore,
      readStdin: () => Promise.resolve(''),
      stdinIsTty: false,
      stdoutIsTty: false,
      stderrIsTty: false,
    };
    const server = createMcpServer(io, undefined, () => Promise.resolve({ isCurrent: true }));
    const client = new Client({ name: 'agent', version: '1' });
    const [clientSide, serverSide] = InMemoryTransport.createLinkedPair();
    await Promise.all([server.connect(serverSide), client.connect(clientSide)]);
    const { content } = await client.callTool({ name, arguments: args });
    await client.close();
    const text = content.map((part) => (part.type === 'text' ? part.text : '')).join('\n');
    this.world.transcript.push(`${this.folder.name}$ MCP ${name} ${JSON.stringify(args)}\n${text}`);
    return text;
  }
}
