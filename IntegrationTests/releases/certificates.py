"""Certificates for the processes of a cluster, all from one authority, as an operator makes them."""

import os
import subprocess

KEY = ["-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:prime256v1", "-nodes"]


def make(directory, addresses):
    """One certificate that is good for all these addresses. Returns the paths by the last word of their setting."""

    def path(name):
        return os.path.join(directory, name)

    def openssl(*words):
        subprocess.run(["openssl", *words], check=True, capture_output=True)

    with open(path("extensions"), "w") as file:
        file.write("subjectAltName=" + ",".join("IP:" + address for address in addresses) + "\n")
    openssl(
        "req", "-x509", *KEY, "-days", "10", "-subj", "/CN=authority", "-keyout", path("ca.key"), "-out", path("ca.pem")
    )
    openssl("req", "-new", *KEY, "-subj", "/O=member", "-keyout", path("member.key"), "-out", path("member.csr"))
    signing = ["-CA", path("ca.pem"), "-CAkey", path("ca.key"), "-CAcreateserial", "-extfile", path("extensions")]
    openssl("x509", "-req", "-in", path("member.csr"), *signing, "-days", "10", "-out", path("member.pem"))
    return {"ca": path("ca.pem"), "certificate": path("member.pem"), "key": path("member.key")}
