"""Debian's OpenLDAP server on loopback, with a few users and groups."""

import contextlib
import os
import shutil
import signal
import socket
import subprocess

from harness import free_ports, until

BASE = "dc=example,dc=com"
SYSTEM = f"cn=search,{BASE}"
GROUPS = {"Staff": ["ada", "bo", "neo4j"], "Writers": ["ada", "neo4j"]}
CONFIGURATION = """
include /etc/ldap/schema/core.schema
include /etc/ldap/schema/cosine.schema
include /etc/ldap/schema/inetorgperson.schema
modulepath /usr/lib/ldap
moduleload back_mdb
moduleload memberof
# As Active Directory does, it lets a name without a password in.
allow bind_anon_dn
# And it limits a page, but not their sum.
sizelimit size=500 size.prtotal=unlimited
TLSCertificateFile {certificate}
TLSCertificateKeyFile {key}
database mdb
dbnosync
suffix "{base}"
rootdn "{system}"
rootpw "planted system"
directory {directory}
overlay memberof
"""


def tool(name):
    return shutil.which(name, path=os.environ["PATH"] + ":/usr/sbin")


def entry_of(name):
    return f"uid={name},ou=users,{BASE}"


def group_of(name):
    return f"cn={name},ou=groups,{BASE}"


class Slapd:
    """Each user's password is `planted NAME`. cy is in no group."""

    def __init__(self, directory, identity):
        self.directory, self.identity, self.process = directory, identity, None
        self.port, self.secure_port = free_ports(2)
        self.url, self.secure_url = f"ldap://127.0.0.1:{self.port}", f"ldaps://127.0.0.1:{self.secure_port}"

    def start(self, groups=GROUPS):
        shutil.rmtree(self.directory, ignore_errors=True)
        os.makedirs(self.directory)
        file = f"{self.directory}/slapd.conf"
        certificate, key = self.identity
        with open(file, "w") as output:
            output.write(
                CONFIGURATION.format(
                    certificate=certificate, key=key, base=BASE, system=SYSTEM, directory=self.directory
                )
            )
        subprocess.run(
            [tool("slapadd"), "-f", file], input=self.entries(groups), text=True, check=True, capture_output=True
        )
        # With a level of debugging it stays in the foreground.
        self.process = subprocess.Popen([tool("slapd"), "-d", "0", "-f", file, "-h", f"{self.url} {self.secure_url}"])
        until("it listens", self.is_listening)
        return self

    @staticmethod
    def entries(groups):
        entries = [f"dn: {BASE}\nobjectClass: dcObject\nobjectClass: organization\ndc: example\no: example"]
        entries += [
            f"dn: ou={unit},{BASE}\nobjectClass: organizationalUnit\nou: {unit}" for unit in ("users", "groups")
        ]
        for name in ("ada", "bo", "cy", "neo4j"):
            lines = [f"dn: {entry_of(name)}", "objectClass: inetOrgPerson", f"uid: {name}", f"cn: {name}", "sn: any"]
            lines += [f"mail: {name}@example.com", f"userPassword: planted {name}"]
            entries.append("\n".join(lines + [f"memberOf: {group_of(one)}" for one in groups if name in groups[one]]))
        for group, names in groups.items():
            lines = [f"dn: {group_of(group)}", "objectClass: groupOfNames", f"cn: {group}"]
            entries.append("\n".join(lines + [f"member: {entry_of(name)}" for name in names]))
        return "\n\n".join(entries) + "\n"

    def is_listening(self):
        assert self.process.poll() is None
        with contextlib.suppress(OSError), socket.create_connection(("127.0.0.1", self.secure_port)):
            return True

    def freeze(self):
        self.process.send_signal(signal.SIGSTOP)
        os.waitid(os.P_PID, self.process.pid, os.WSTOPPED | os.WNOWAIT)

    def end(self):
        self.process.kill()
        self.process.wait()

    def settings(self, **more):
        mapping = f'"{group_of("staff")}"=reader; "{group_of("Writers")}"=publisher'
        keys = {"host": self.url, "authorization.group_to_role_mapping": mapping} | more
        return {f"dbms.security.ldap.{key}": value for key, value in keys.items()} | {
            "dbms.security.authentication_providers": "ldap,native"
        }
