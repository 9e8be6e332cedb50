"""Stand-ins for Oracle's Debian packages: their names, paths, option files and unit, with conda-forge's MySQL 8.4 inside.

Unlike Oracle's, they ask no questions and have no AppArmor profile, and the server does not notify systemd."""
import hashlib
import os
import shutil
import tempfile
from pathlib import Path

from suite import check
from labkit import forge, otherroot
from labkit.flavours import FLAVOURS, FORGE
from labkit.paths import CACHE, lock_of
from labkit.shell import locked, read_text, run, write_text

SERVER = "mysql84"
PREFIX = f"{FORGE}/{SERVER}"
PROGRAMS = ("sbin/mysqld", "bin/mysql", "bin/mysqladmin", "bin/mysqlbinlog", "bin/mysqldump", "bin/my_print_defaults")
# Where the programs look for their libraries: in conda-forge's layout, and here. Both must have the same length.
LIBRARY_PATHS = (b"$ORIGIN/../lib\0", b"/usr/lib/mysql\0")
CONTROL = """Package: {name}
Version: 8.4-1standin
Architecture: all
Maintainer: Systole maintainers <maintainers@systole.invalid>
Description: stand-in for tests
{relations}
"""
COMMON = {
    "etc/mysql/my.cnf.fallback": "!includedir /etc/mysql/conf.d/\n",
    "etc/mysql/conf.d/mysql.cnf": "[client]\nsocket = /var/run/mysqld/mysqld.sock\n",        # compiled into Oracle's clients
    "DEBIAN/postinst": "#!/bin/sh\nupdate-alternatives --install /etc/mysql/my.cnf my.cnf /etc/mysql/my.cnf.fallback 100\n"}
SERVICE = {
    "etc/mysql/mysql.cnf": "!includedir /etc/mysql/conf.d/\n!includedir /etc/mysql/mysql.conf.d/\n",
    "etc/mysql/mysql.conf.d/mysqld.cnf": """[mysqld]
datadir = /var/lib/mysql
log-error = /var/log/mysql/error.log
pid-file = /var/run/mysqld/mysqld.pid
socket = /var/run/mysqld/mysqld.sock
""",
    "usr/lib/tmpfiles.d/mysql.conf": "d /run/mysqld 0755 mysql mysql -\n",
    "lib/systemd/system/mysql.service": """[Service]
User=mysql
ExecStart=/usr/sbin/mysqld
ExecStartPost=/bin/sh -c 'until mysqladmin --silent ping; do sleep 0.5; done'
Restart=on-failure
LimitNOFILE=10000
[Install]
WantedBy=multi-user.target
""",
    # Root logs in through the unix socket, as after an empty answer to the question for its password. The tests' roots have the user mysql.
    "DEBIAN/postinst": """#!/bin/sh -e
update-alternatives --install /etc/mysql/my.cnf my.cnf /etc/mysql/mysql.cnf 200
install -d -o mysql -g mysql -m 750 /var/lib/mysql /var/lib/mysql-files /var/log/mysql
install -d -o mysql -g mysql /run/mysqld
mysqld --user=mysql --initialize-insecure
mysqld --user=mysql --skip-networking --init-file=/usr/share/mysql/root.sql
[ ! -d /run/systemd/system ] || systemctl enable --now mysql
""",
    "usr/share/mysql/root.sql": "INSTALL PLUGIN auth_socket SONAME 'auth_socket.so';\nALTER USER root@localhost IDENTIFIED WITH auth_socket;\nSHUTDOWN;\n"}
PACKAGES = {"mysql-common": ("", COMMON),
            "mysql-community-server": ("Depends: mysql-common\nProvides: virtual-mysql-server, virtual-mysql-client", SERVICE),
            "mysql-server": ("Depends: mysql-community-server", {}),
            "mysql-client": ("Depends: mysql-community-server", {})}


def add_programs(usr: str) -> None:
    shutil.copytree(PREFIX + "/lib", usr + "/lib/mysql", symlinks=True)
    shutil.copytree(PREFIX + "/share/mysql", usr + "/share/mysql")
    os.symlink("mysql/plugin", usr + "/lib/plugin")         # this build's default of plugin_dir
    for name in PROGRAMS:
        target = Path(usr, name)
        program = Path(PREFIX, "bin", target.name).read_bytes()
        check(LIBRARY_PATHS[0] in program, f"conda-forge's {target.name} has another library path")
        target.parent.mkdir(exist_ok=True)
        target.write_bytes(program.replace(*LIBRARY_PATHS))
        target.chmod(0o755)


def build(work: str) -> None:
    """Makes the packages in work/made."""
    os.mkdir(work + "/made")
    add_programs(work + "/mysql-community-server/usr")
    for name, (relations, files) in PACKAGES.items():
        for path, text in {**files, "DEBIAN/control": CONTROL.format(name=name, relations=relations)}.items():
            write_text(f"{work}/{name}/{path}", text, 0o755 if text.startswith("#!") else 0o644)
        run(["dpkg-deb", "-Znone", "--build", f"{work}/{name}", work + "/made"])


def copy_to(directory: str) -> None:
    """Copies the packages into a new directory. They are made once, and kept in the cache."""
    versions = FLAVOURS[SERVER].forge
    kept = f"{CACHE}/standin-{hashlib.sha256((read_text(__file__) + str(versions)).encode()).hexdigest()[:12]}"
    with locked(lock_of("standin"), "another build of the stand-in packages"):
        if not os.path.isdir(kept):
            forge.ensure(PREFIX, versions)
            with tempfile.TemporaryDirectory(dir=CACHE) as work:
                build(work)
                os.rename(work + "/made", kept)
            otherroot.prune("standin", kept)
        shutil.copytree(kept, directory)
