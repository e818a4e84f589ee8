/**
 * Machines on a private network. Each has its own network, process and mount namespaces, so that nothing touches the
 * host's network, and turning a machine off ends all of its processes. Requires root on Linux.
 */

import { execFileSync, spawnSync } from 'node:child_process';
import fs from 'node:fs';
import path from 'node:path';
import { run, type Running, tempDir } from './processes';

const UNSHARE = ['unshare', '--net', '--pid', '--fork', '--kill-child', '--mount-proc'] as const;

export const canCreateLan = (): boolean =>
  process.getuid?.() === 0 &&
  spawnSync(UNSHARE[0], [...UNSHARE.slice(1), 'ip', 'link', 'add', 'type', 'veth']).status === 0;

export class Host {
  private constructor(private readonly init: Running) {}

  static async boot(): Promise<Host> {
    // The shell stays as PID 1 to reap orphans, and exits when the test process closes its input.
    const init = run([...UNSHARE, 'sh', '-c', 'ip link set lo up && echo booted && cat; exit'], { cwd: '/' });
    await init.says(/booted/);
    return new Host(init);
  }

  get pid(): number {
    return this.init.process.pid ?? 0;
  }

  /** The command prefix that runs a program on this machine. */
  get wrap(): readonly string[] {
    const dir = `/proc/${this.pid}/ns`;
    return ['nsenter', `--net=${dir}/net`, `--mount=${dir}/mnt`, `--pid=${dir}/pid_for_children`, '--wd=.'];
  }

  /** Runs `ip` commands. */
  configure(...commands: readonly string[]): void {
    execFileSync('nsenter', [`--net=/proc/${this.pid}/ns/net`, 'ip', '-batch', '-'], { input: commands.join('\n') });
  }

  /** Kills every process, like a power loss. */
  async turnOff(): Promise<void> {
    this.init.process.stdin?.end();
    await this.init.finished;
  }
}

export class Lan {
  private readonly hosts: Host[] = [];

  private constructor(
    private readonly bridge: Host,
    private readonly hostsFile: string,
  ) {}

  /** @param names the address of each host name */
  static async create(names: Readonly<Record<string, string>>): Promise<Lan> {
    const hostsFile = path.join(tempDir('ctx-lan'), 'hosts');
    const lines = Object.entries({ localhost: '127.0.0.1', ...names }).map(([name, ip]) => `${ip} ${name}\n`);
    fs.writeFileSync(hostsFile, lines.join(''));
    const bridge = await Host.boot();
    bridge.configure('link add lan up type bridge');
    return new Lan(bridge, hostsFile);
  }

  async boot(ip: string): Promise<Host> {
    const host = await Host.boot();
    const number = this.hosts.push(host);
    this.bridge.configure(
      `link add v${number} type veth peer name eth0 netns ${host.pid}`,
      `link set v${number} master lan up`,
    );
    // Like real hardware, a rebooted machine keeps its MAC address, which its neighbors have cached.
    const mac = `02:00:${ip
      .split('.')
      .map((byte) => Number(byte).toString(16).padStart(2, '0'))
      .join(':')}`;
    host.configure(`link set eth0 address ${mac} up`, `addr add ${ip}/24 dev eth0`);
    execFileSync('nsenter', [...host.wrap.slice(1), 'mount', '--bind', this.hostsFile, '/etc/hosts']);
    return host;
  }

  async close(): Promise<void> {
    await Promise.all([...this.hosts, this.bridge].map((host) => host.turnOff()));
  }
}
